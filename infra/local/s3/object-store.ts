import { createHash, randomBytes } from 'node:crypto';
import { noSuchKey, preconditionFailed, S3Error } from './s3-error.ts';
import type { Upload } from './upload.ts';

/** One version of one object. */
export interface ObjectVersion {
  readonly key: string;
  readonly id: string;
  readonly body: Buffer;
  /** Milliseconds since the epoch. */
  readonly at: number;
  /** With its quotation marks. */
  readonly etag: string;
  readonly size: number;
  /** Stored headers: content type, metadata and checksums. */
  readonly headers: Readonly<Record<string, string>>;
}

interface Bucket {
  readonly versioned: boolean;
  /** Newest version first. */
  readonly objects: Map<string, ObjectVersion[]>;
}

export interface Precondition {
  /** Requires that the key is missing. */
  readonly ifAbsent?: boolean;
  /** Only if the newest version has this ETag. */
  readonly ifMatch?: string | undefined;
}

/** Versioned buckets, from which nothing is deleted. Methods are synchronous, which makes conditional writes atomic. */
export interface ObjectStore {
  createBucket(name: string, versioned: boolean): void;
  isVersioned(bucket: string): boolean;
  put(bucket: string, key: string, upload: Upload, when?: Precondition): ObjectVersion;
  /** The newest version, or the one named. @throws S3Error NoSuchKey or NoSuchVersion. */
  find(bucket: string, key: string, id?: string): ObjectVersion;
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

  return {
    createBucket: (name, versioned) => void buckets.set(name, { versioned, objects: new Map() }),
    isVersioned: (bucket) => bucketOf(bucket).versioned,
    put(bucket, key, { body, headers }, when = {}) {
      const { versioned, objects } = bucketOf(bucket);
      const earlier = versionsOf(bucket, key);
      check(earlier[0], when);
      const id = versioned ? randomBytes(24).toString('base64url') : 'null';
      const etag = `"${createHash('md5').update(body).digest('hex')}"`;
      const version = { key, id, at: Date.now(), etag, size: body.length, headers, body };
      objects.set(key, versioned ? [version, ...earlier] : [version]);
      return version;
    },
    find(bucket, key, id) {
      const version = versionsOf(bucket, key).find((one) => id === undefined || one.id === id);
      if (version) return version;
      throw id === undefined ? noSuchKey() : new S3Error(404, 'NoSuchVersion', 'The specified version does not exist.');
    },
    list(bucket, prefix) {
      const found = [...bucketOf(bucket).objects].filter(([key]) => key.startsWith(prefix));
      return found.sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
    },
  };
}

function check(newest: ObjectVersion | undefined, { ifAbsent, ifMatch }: Precondition): void {
  if (ifAbsent && newest) throw preconditionFailed();
  if (ifMatch === undefined) return;
  if (!newest) throw noSuchKey();
  if (newest.etag.replaceAll('"', '') !== ifMatch.replaceAll('"', '')) throw preconditionFailed();
}
