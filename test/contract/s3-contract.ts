import { type BucketLocationConstraint, CreateBucketCommand, PutBucketVersioningCommand } from '@aws-sdk/client-s3';
import { describe, expect, test } from 'vitest';
import { type Environment, s3Reads, s3Writes } from '../../shared/platform/aws/aws-clients.ts';
import { s3Objects } from '../../shared/platform/aws/s3-objects.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import { deleteBucket } from '../ministack/clear.ts';
import { manualClock } from '../support/ports/manual-clock.ts';
import { type AwsTarget, endpointOf, uniqueName } from './aws-target.ts';
import { type LosingProxy, losingProxy } from './losing-proxy.ts';
import { objectsContract } from './objects-contract.ts';
import { withCleanup } from './with-cleanup.ts';

interface Bucket {
  readonly environment: Environment;
  readonly name: string;
  stop(): Promise<void>;
}

/** A new versioned bucket at the target, deleted with its contents by `stop`. */
export function bucketAt({ environment }: AwsTarget): Promise<Bucket> {
  return withCleanup(async (defer) => {
    const name = uniqueName();
    const client = s3Reads(environment);
    const region = environment['AWS_REGION'];
    const location =
      region === 'us-east-1'
        ? {}
        : { CreateBucketConfiguration: { LocationConstraint: region as BucketLocationConstraint } };
    await client.send(new CreateBucketCommand({ Bucket: name, ...location }));
    defer(() => deleteBucket(client, name));
    await client.send(new PutBucketVersioningCommand({ Bucket: name, VersioningConfiguration: { Status: 'Enabled' } }));
    return { environment, name };
  });
}

/** The S3 adapter behind a proxy that can drop responses. */
async function behindProxy(open: () => Promise<Bucket>) {
  const bucket = await open();
  const proxy = await losingProxy(endpointOf(bucket.environment, 'S3'));
  const proxied = { ...bucket.environment, AWS_ENDPOINT_URL_S3: proxy.url };
  const objects = s3Objects({
    bucket: bucket.name,
    writes: proxy.signed(s3Writes(proxied)),
    reads: proxy.signed(s3Reads(proxied)),
    clock: manualClock(),
  });
  return { proxy, objects, stop: () => proxy.stop().then(bucket.stop) };
}

const isPut = ({ method }: { method?: string | undefined }) => method === 'PUT';

/** The Objects contract on S3, including lost responses. */
export function s3Contract(at: string, open: () => Promise<Bucket>): void {
  objectsContract(at, async () => {
    const { objects, proxy, stop } = await behindProxy(open);
    return {
      objects,
      loseNextPut: (effect) => proxy.next(effect === 'done' ? 'answer lost' : 'hung up', isPut),
      afterLoss: 'stored',
      stop,
    };
  });

  describe(`a put to S3 on ${at} whose response is lost`, () => {
    async function withLosses(use: (objects: Objects, proxy: LosingProxy) => Promise<void>): Promise<void> {
      const { objects, proxy, stop } = await behindProxy(open);
      await use(objects, proxy).finally(stop);
    }

    test('is recognised as our own', () =>
      withLosses(async (objects, proxy) => {
        proxy.next('answer lost', isPut);
        const put = await objects.put('a.json', 'ours', { ifAbsent: true });
        expect({ stored: true, ...(await objects.get('a.json')) }).toEqual({ ...put, body: 'ours' });
        expect(await objects.versions('a.json')).toHaveLength(1);

        proxy.next('performed, answered 500', isPut);
        expect(await objects.put('a.json', 'ours too', { ifMatch: put.stored ? put.etag : '' })).toMatchObject({
          stored: true,
        });
        expect(await objects.versions('a.json')).toHaveLength(2);
      }));

    test('is sent again when it never arrived', () =>
      withLosses(async (objects, proxy) => {
        proxy.next('hung up', isPut);
        proxy.next('answered 500', isPut);
        expect(await objects.put('a.json', 'ours', { ifAbsent: true })).toMatchObject({ stored: true });
        expect(await objects.versions('a.json')).toHaveLength(1);
      }));

    test('fails if another writer won', () =>
      withLosses(async (objects, proxy) => {
        await objects.put('a.json', 'theirs', { ifAbsent: true });
        proxy.next('answer lost', isPut);
        expect(await objects.put('a.json', 'ours', { ifAbsent: true })).toEqual({ stored: false });
      }));

    test('throws STORE_UNREACHABLE if every response is lost', () =>
      withLosses(async (objects, proxy) => {
        for (let attempt = 0; attempt < 4; attempt++) proxy.next('answered 500', isPut);
        await expect(objects.put('a.json', 'ours', { ifAbsent: true })).rejects.toMatchObject({
          code: 'STORE_UNREACHABLE',
        });
      }));
  });
}
