import {
  DeleteTableCommand,
  DescribeTableCommand,
  type DynamoDBClient,
  type TableDescription,
  UpdateTableCommand,
} from '@aws-sdk/client-dynamodb';
import {
  DeleteBucketCommand,
  DeleteObjectsCommand,
  HeadBucketCommand,
  ListObjectVersionsCommand,
  type S3Client,
} from '@aws-sdk/client-s3';
import { DeleteSecretCommand, DescribeSecretCommand, type SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { exceptionName, statusOf } from '../../../../shared/platform/aws/aws-errors.ts';
import type { Context } from '../../model/context.ts';
import { setupFailed, stopIfInterrupted, waitFor } from '../session/session.ts';
import type { DataResource } from './find-installation.ts';

/** Deleting is permanent, and succeeds if the resource is already gone. */
export interface RetainedData {
  exists(resource: DataResource): Promise<boolean>;
  delete(resource: DataResource): Promise<void>;
  /** Deletes the objects whose keys match, and the bucket unless it holds others. Returns whether the bucket is gone. */
  deleteBucket(name: string, keys: RegExp): Promise<boolean>;
}

interface Clients {
  readonly dynamo: DynamoDBClient;
  readonly s3: S3Client;
  readonly secrets: SecretsManagerClient;
}

type Session = Pick<Context, 'signal' | 'reporter'>;

const MAX_TABLE_SECONDS = 600;

const unlessGone = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) =>
    exceptionName(error) === 'ResourceNotFoundException' || statusOf(error) === 404 ? undefined : Promise.reject(error),
  );

export function retainedData({ dynamo, s3, secrets }: Clients, account: string, session: Session): RetainedData {
  const deleteBucket = async (name: string, keys: RegExp): Promise<boolean> =>
    (await unlessGone(emptyAndDelete(s3, { Bucket: name, ExpectedBucketOwner: account }, keys, session))) ?? true;
  return {
    deleteBucket,
    async exists({ kind, id }) {
      if (kind === 'table') return (await describeTable(dynamo, id)) !== undefined;
      if (kind === 'key')
        return (await unlessGone(secrets.send(new DescribeSecretCommand({ SecretId: id })))) !== undefined;
      return (
        (await unlessGone(s3.send(new HeadBucketCommand({ Bucket: id, ExpectedBucketOwner: account })))) !== undefined
      );
    },
    async delete({ kind, id }) {
      if (kind === 'table') await deleteTable(dynamo, id, session);
      else if (kind === 'bucket') await deleteBucket(id, /^/);
      // With a recovery window, the name would block a new installation for 30 days.
      else await unlessGone(secrets.send(new DeleteSecretCommand({ SecretId: id, ForceDeleteWithoutRecovery: true })));
    },
  };
}

const describeTable = async (dynamo: DynamoDBClient, TableName: string): Promise<TableDescription | undefined> =>
  (await unlessGone(dynamo.send(new DescribeTableCommand({ TableName }))))?.Table;

/** Takes one step for each state that it reads, so it continues wherever an earlier attempt stopped. */
async function deleteTable(dynamo: DynamoDBClient, TableName: string, session: Session): Promise<void> {
  await waitFor(session, `the deletion of table ${TableName}`, MAX_TABLE_SECONDS, async () => {
    const table = await describeTable(dynamo, TableName);
    if (!table) return true;
    if (table.TableStatus !== 'ACTIVE') return undefined;
    const step = table.DeletionProtectionEnabled
      ? dynamo.send(new UpdateTableCommand({ TableName, DeletionProtectionEnabled: false }))
      : dynamo.send(new DeleteTableCommand({ TableName }));
    await unlessGone<unknown>(step).catch((error: unknown) =>
      exceptionName(error) === 'ResourceInUseException' ? undefined : Promise.reject(error),
    );
    return undefined;
  });
}

async function emptyAndDelete(
  s3: S3Client,
  bucket: { Bucket: string; ExpectedBucketOwner: string },
  keys: RegExp,
  session: Session,
): Promise<boolean> {
  for (let deleted = 0; ;) {
    // Each pass lists from the start, because a marker would name a version that has just been deleted.
    const { Versions = [], DeleteMarkers = [] } = await s3.send(new ListObjectVersionsCommand(bucket));
    const listed = [...Versions, ...DeleteMarkers];
    if (listed.length === 0) break;
    const Objects = listed
      .filter(({ Key }) => keys.test(String(Key)))
      .map(({ Key, VersionId }) => ({ Key, VersionId }));
    if (Objects.length === 0) return false;
    // S3 answers 200 and lists the objects that it could not delete.
    const { Errors: [error] = [] } = await s3.send(
      new DeleteObjectsCommand({ ...bucket, Delete: { Objects, Quiet: true } }),
    );
    if (error) throw setupFailed(`S3 did not delete ${error.Key} from ${bucket.Bucket}: ${error.Code}.`);
    deleted += Objects.length;
    session.reporter.progress.show(`Emptying ${bucket.Bucket}`, `${deleted} objects deleted`);
    stopIfInterrupted(session);
  }
  await s3.send(new DeleteBucketCommand(bucket));
  return true;
}
