import {
  type BucketLocationConstraint,
  CreateBucketCommand,
  HeadBucketCommand,
  HeadObjectCommand,
  PutObjectCommand,
  type S3Client,
} from '@aws-sdk/client-s3';
import { statusOf } from '../../../../shared/platform/aws/aws-errors.ts';
import { setupFailed } from '../session/session.ts';

/** Holds the templates and code of every installation in an account and region. Keys are content hashes. */
export interface CodeBucket {
  readonly name: string;
  ensureExists(): Promise<void>;
  has(key: string): Promise<boolean>;
  /** Uploads the object unless it exists, and returns its URL. */
  upload(key: string, content: () => Uint8Array | string): Promise<string>;
}

const exists = (request: Promise<unknown>): Promise<boolean> =>
  request.then(
    () => true,
    (error: unknown) => (statusOf(error) === 404 ? false : Promise.reject(error)),
  );

export function codeBucket(
  s3: S3Client,
  { id, region, endpoint }: { id: string; region: string; endpoint: string | undefined },
): CodeBucket {
  const name = `lockkeeper-code-${id}-${region}`;
  // The name is predictable. Without the owner check, another account could create the bucket and swap the code.
  const bucket = { Bucket: name, ExpectedBucketOwner: id };
  const base =
    endpoint?.replace(/\/+$/, '') || `https://s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
  const has = (Key: string): Promise<boolean> => exists(s3.send(new HeadObjectCommand({ ...bucket, Key })));
  return {
    name,
    has,
    async ensureExists() {
      const found = await exists(s3.send(new HeadBucketCommand(bucket))).catch((error: unknown) => {
        if (statusOf(error) !== 403) throw error;
        const hint = 'Check s3:ListBucket, or deploy with lockkeeper/cdk.';
        throw setupFailed(`The bucket ${name} belongs to another account, or you may not list it.`, hint);
      });
      // S3 rejects its default region as a location. New buckets are private and encrypted by default.
      const location =
        region === 'us-east-1'
          ? {}
          : { CreateBucketConfiguration: { LocationConstraint: region as BucketLocationConstraint } };
      if (!found) await s3.send(new CreateBucketCommand({ Bucket: name, ...location }));
    },
    async upload(Key, content) {
      if (!(await has(Key))) await s3.send(new PutObjectCommand({ ...bucket, Key, Body: content() }));
      return `${base}/${name}/${Key}`;
    },
  };
}
