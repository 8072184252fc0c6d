import { Duration, RemovalPolicy, Validations } from 'aws-cdk-lib';
import { BlockPublicAccess, Bucket, BucketEncryption, type LifecycleRule } from 'aws-cdk-lib/aws-s3';
import { Construct } from 'constructs';
import { objectLifetimes } from '../../shared/ports/object-lifetimes.ts';

/**
 * Key prefixes the controller reads. It reads `tools/apply` only to stop the apply of a run that lost its lease, and
 * `tools/plan` to run Conftest. It reads `teardown` to see whether a `destroy` command's files are still there.
 */
export const foldersRead = ['receipts', 'runs', 'plans', 'tools/apply', 'tools/plan', 'teardown'] as const;
export const foldersInUse = [...foldersRead, 'drift', 'sources', 'unsaved-state', 'words/*/migrations'] as const;

const toolFolders = ['tools', 'plans/saved', 'runs/details'] as const;

/**
 * Key prefixes the line worker reads: tool job mailboxes, saved plans, the lists of wide stacks, and the files that name
 * a `destroy` command's target. It writes tool output (`words`) and the digests of planned values, but never reads them.
 */
export const lineFoldersRead = [...toolFolders, 'teardown'] as const;
export const lineFoldersWritten = [...toolFolders, 'words', 'unsaved-state', 'plans/values'] as const;

/**
 * Versioned bucket for receipts, plan documents, drift reports, run logs and tool job files. Retained when the CloudFormation stack is
 * deleted, unless its first deployment failed.
 */
export class LockkeeperBucket extends Construct {
  readonly bucket: Bucket;

  constructor(scope: Construct, id: string) {
    super(scope, id);
    this.bucket = new Bucket(this, 'Bucket', {
      versioned: true,
      encryption: BucketEncryption.S3_MANAGED,
      blockPublicAccess: BlockPublicAccess.BLOCK_ALL,
      enforceSSL: true,
      lifecycleRules: Object.entries(objectLifetimes).map(([folder, days]) => expire(folder, days)),
      removalPolicy: RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE,
    });
    Validations.of(this.bucket).acknowledge({
      id: 'AwsSolutions-S1',
      reason:
        'Objects are versioned and receipts are hash-chained, so tampering is detectable. Server access logs would need a second bucket with the same finding. Enable CloudTrail data events to audit reads.',
    });
  }
}

/** In a versioned bucket, expiry only adds a delete marker. The noncurrent version is deleted a week later, and S3 then removes the marker. */
function expire(folder: string, days: number): LifecycleRule {
  const prefix = `${folder}/`;
  return {
    id: `${folder}-expire`,
    prefix,
    expiration: Duration.days(days),
    noncurrentVersionExpiration: Duration.days(7),
  };
}
