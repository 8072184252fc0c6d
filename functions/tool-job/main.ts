import { openS3Bucket } from './s3-bucket.ts';
import { startJob } from './start-job.ts';

await startJob(openS3Bucket);
