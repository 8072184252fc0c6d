import { GetObjectCommand, ListObjectVersionsCommand, PutObjectCommand, type PutObjectCommandOutput, type S3Client } from '@aws-sdk/client-s3';
import type { Clock } from '../ports/clock.ts';
import type { Objects, PutAnswer, StoredObject } from '../ports/objects.ts';
import { exceptionOf, failureOf, isThrottled, statusOf, unreachable } from './failure.ts';
import { backoffMs } from './throttling.ts';

export interface S3ObjectsOptions {
  readonly bucket: string;
  /** Must have SDK retries disabled. See `s3Writes`. */
  readonly writes: S3Client;
  readonly reads: S3Client;
  readonly clock: Pick<Clock, 'sleep'>;
  /** Set if the caller lacks ListBucket. S3 then returns 403 for a missing key, which is treated as not found. */
  readonly unlisted?: true;
}

const attempts = 4;

/**
 * Implements the object store on a versioned S3 bucket.
 * If a conditional put loses its response, the retry may get a 412 caused by our own write, so the stored body is compared with ours. Without
 * a lost response, a 412 always means another writer won.
 * @throws LockkeeperError STORE_UNREACHABLE if S3 rejects the request or does not respond. A put may still have succeeded.
 */
export function s3Objects({ bucket, writes, reads, clock, unlisted }: S3ObjectsOptions): Objects {
  async function get(key: string, version?: string): Promise<StoredObject | undefined> {
    try {
      const answer = await reads.send(new GetObjectCommand({ Bucket: bucket, Key: key, ...(version === undefined ? {} : { VersionId: version }) }));
      return { body: (await answer.Body?.transformToString('utf-8')) ?? '', etag: answer.ETag ?? '', version: answer.VersionId ?? '' };
    } catch (error) {
      if (isNothingThere(error) || (unlisted && statusOf(error) === 403)) return undefined;
      throw unreachable(`reading ${key}`, error);
    }
  }

  async function put(key: string, body: string, when: { ifAbsent: true } | { ifMatch: string }): Promise<PutAnswer> {
    const condition = 'ifAbsent' in when ? { IfNoneMatch: '*' } : { IfMatch: when.ifMatch };
    const command = () => new PutObjectCommand({ Bucket: bucket, Key: key, Body: body, ContentType: 'application/json; charset=utf-8', ...condition });
    let answerLost = false;
    for (let attempt = 1; ; attempt++) {
      try {
        return stored(await writes.send(command()));
      } catch (error) {
        if (isPreconditionFailed(error)) return answerLost ? ownOnTop(key, body) : { stored: false };
        const failure = failureOf(error);
        const mayRepeat = failure === 'unknown' || isConflict(error) || isThrottled(error);
        if (!mayRepeat || attempt === attempts) throw unreachable(`storing ${key}`, error);
        answerLost ||= failure === 'unknown';
        await clock.sleep(backoffMs(attempt));
      }
    }
  }

  async function ownOnTop(key: string, body: string): Promise<PutAnswer> {
    const top = await get(key);
    return top?.body === body ? { stored: true, etag: top.etag, version: top.version } : { stored: false };
  }

  async function versions(key: string): Promise<{ version: string; at: number }[]> {
    const found: { version: string; at: number }[] = [];
    let from: { KeyMarker?: string | undefined; VersionIdMarker?: string | undefined } | undefined = {};
    while (from) {
      const answer = await listed(key, from);
      for (const one of answer.Versions ?? []) {
        if (one.Key === key && one.VersionId) found.push({ version: one.VersionId, at: one.LastModified?.getTime() ?? 0 });
      }
      from = answer.IsTruncated ? { KeyMarker: answer.NextKeyMarker, VersionIdMarker: answer.NextVersionIdMarker } : undefined;
    }
    return found;
  }

  async function listed(key: string, from: { KeyMarker?: string | undefined; VersionIdMarker?: string | undefined }) {
    try {
      return await reads.send(new ListObjectVersionsCommand({ Bucket: bucket, Prefix: key, ...from }));
    } catch (error) {
      throw unreachable(`listing the versions of ${key}`, error);
    }
  }

  return { get, put, versions };
}

const stored = (answer: PutObjectCommandOutput): PutAnswer => ({ stored: true, etag: answer.ETag ?? '', version: answer.VersionId ?? '' });

const isNothingThere = (error: unknown) =>
  ['NoSuchKey', 'NoSuchVersion'].includes(exceptionOf(error)) || (statusOf(error) === 404 && exceptionOf(error) === 'NotFound');

/** S3 returns 404 for `If-Match` on a missing object. */
const isPreconditionFailed = (error: unknown) => statusOf(error) === 412 || isNothingThere(error);

/** S3 returns 409 for concurrent conditional puts and expects a retry. */
const isConflict = (error: unknown) => statusOf(error) === 409;
