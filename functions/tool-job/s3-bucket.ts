import { s3Reads, s3Writes } from '../../shared/platform/aws/aws-clients.ts';
import { s3Objects } from '../../shared/platform/aws/s3-objects.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import type { OpenBucket } from './start-job.ts';

export const openS3Bucket: OpenBucket = (bucket, environment) =>
  s3Objects({ bucket, writes: s3Writes(environment), reads: s3Reads(environment), clock: systemClock, unlisted: true });
