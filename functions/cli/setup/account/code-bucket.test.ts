import type { S3Client } from '@aws-sdk/client-s3';
import { expect, it, vi } from 'vitest';
import { codeBucket } from './code-bucket.ts';

it('names the expected owner in every request, and refuses another account’s bucket [SEC-212]', async () => {
  const status = (httpStatusCode: number): Error =>
    Object.assign(new Error('refused'), { $metadata: { httpStatusCode } });
  const send = vi
    .fn()
    .mockRejectedValueOnce(status(403))
    .mockRejectedValueOnce(status(404))
    .mockRejectedValueOnce(status(403));
  const id = '111111111111';
  const bucket = codeBucket({ send } as unknown as S3Client, { id, region: 'us-east-1', endpoint: undefined });
  await expect(bucket.ensureExists()).rejects.toThrow('another account');
  await expect(bucket.upload('a.zip', () => 'code')).rejects.toThrow('refused');
  expect(send.mock.calls.map(([{ input }]) => input.ExpectedBucketOwner)).toEqual([id, id, id]);
});
