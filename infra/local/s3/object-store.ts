import { createHash, randomBytes } from 'node:crypto';
import { noSuchKey, preconditionFailed, S3Error } from './s3-error.ts';

/** One version of one object; a delete marker has no body. */
export interface ObjectVersion {
  readonly key: string;
  readonly id: string;
  readonly body: Buffer;
  /** Milliseconds since the epoch. */
  readonly at: number;
  /** With its quotation marks. */
  readonly etag: string;
  readonly size: number;
  readonly deleteMarker: boolean;
  /** Stored headers: content type, metadata and checksums. */
  readonly headers: Readonly<Record<string, string>>;
}

interface Bucket {
  readonly versioned: boolean;
  /** Newest version first. */
  readonly objects: Map<string, ObjectVersion[]>;
}

interface Precondition {
  /** Requires that the key is missing or deleted. */
  readonly ifAbsent?: boolean;
  /** Only if the newest version has this ETag. */
  readonly ifMatch?: string;
}

/** Versioned buckets. Methods are synchronous, which makes conditional writes atomic. */
export interface ObjectStore {
  createBucket(name: string, versioned: boolean): void;
  isVersioned(bucket: string): boolean;
  put(
    bucket: string,
    key: string,
    body: Buffer,
    headers: Readonly<Record<string, string>>,
    when?: Precondition,
  ): ObjectVersion;
  /** The newest version, or the one named. @throws S3Error NoSuchKey, NoSuchVersion, MethodNotAllowed for a delete marker. */
  find(bucket: string, key: string, id?: string): ObjectVersion;
  /** Without an id: leaves a delete marker in a versioned bucket. With one: removes that version. */
  remove(bucket: string, key: string, id?: string): { deleteMarker: boolean; id?: string };
  /** Keys in byte order, each with its versions, newest first. */
  list(bucket: string, prefix: string): readonly (readonly [string, readonly ObjectVersion[]])[];
}

export function openObjectStore(): ObjectStore {
  const buckets = new Map<string, Bucket>();

  const bucketOf = (name: string): Bucket => {
    const bucket = buckets.get(name);
    if (!bucket) throw new S3Error(404, 'NoSuchBucket', 'The specified bucket does not exist');
    return bucket;
  };
  const versionsOf = (bucket: string, key: string) => bucketOf(bucket).objects.get(key) ?? [];
  const setVersions = (bucket: string, key: string, versions: ObjectVersion[]): void => {
    if (versions.length > 0) bucketOf(bucket).objects.set(key, versions);
    else bucketOf(bucket).objects.delete(key);
  };
  const versionsExcept = (bucket: string, key: string, id: string) =>
    versionsOf(bucket, key).filter((one) => one.id !== id);
  const add = (bucket: string, version: Omit<ObjectVersion, 'id' | 'at'>): ObjectVersion => {
    const id = bucketOf(bucket).versioned ? randomBytes(24).toString('base64url') : 'null';
    const whole = { ...version, id, at: Date.now() };
    setVersions(bucket, version.key, [whole, ...versionsExcept(bucket, version.key, id)]);
    return whole;
  };

  return {
    createBucket: (name, versioned) => void buckets.set(name, { versioned, objects: new Map() }),
    isVersioned: (bucket) => bucketOf(bucket).versioned,
    put(bucket, key, body, headers, when = {}) {
      check(versionsOf(bucket, key)[0], when);
      const etag = `"${createHash('md5').update(body).digest('hex')}"`;
      return add(bucket, { key, etag, size: body.length, deleteMarker: false, headers, body });
    },
    find: (bucket, key, id) => pick(versionsOf(bucket, key), id),
    remove(bucket, key, id) {
      const versions = versionsOf(bucket, key);
      const target =
        id === undefined && !bucketOf(bucket).versioned ? versions[0] : versions.find((version) => version.id === id);
      if (id === undefined && bucketOf(bucket).versioned) {
        return {
          deleteMarker: true,
          id: add(bucket, { key, etag: '', size: 0, deleteMarker: true, headers: {}, body: Buffer.alloc(0) }).id,
        };
      }
      if (target) setVersions(bucket, key, versionsExcept(bucket, key, target.id));
      return { deleteMarker: target?.deleteMarker ?? false, ...(id === undefined ? {} : { id }) };
    },
    list(bucket, prefix) {
      const found = [...bucketOf(bucket).objects].filter(([key]) => key.startsWith(prefix));
      return found.sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
    },
  };
}

function check(newest: ObjectVersion | undefined, { ifAbsent, ifMatch }: Precondition): void {
  const live = newest && !newest.deleteMarker ? newest : undefined;
  if (ifAbsent && live) throw preconditionFailed();
  if (ifMatch === undefined) return;
  if (!live) throw noSuchKey();
  if (live.etag.replaceAll('"', '') !== ifMatch.replaceAll('"', '')) throw preconditionFailed();
}

function pick(versions: readonly ObjectVersion[], id: string | undefined): ObjectVersion {
  const version = id === undefined ? versions[0] : versions.find((one) => one.id === id);
  if (!version)
    throw id === undefined ? noSuchKey() : new S3Error(404, 'NoSuchVersion', 'The specified version does not exist.');
  if (!version.deleteMarker) return version;
  const marker = { 'x-amz-delete-marker': 'true', 'x-amz-version-id': version.id };
  throw id === undefined
    ? noSuchKey(marker)
    : new S3Error(405, 'MethodNotAllowed', 'The specified method is not allowed against this resource.', marker);
}
