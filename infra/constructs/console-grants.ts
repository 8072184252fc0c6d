import type { Table } from 'aws-cdk-lib/aws-dynamodb';
import type { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { Bucket } from 'aws-cdk-lib/aws-s3';
import type { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { allow, inPartitions, queryIndex, readSecrets, readVersions, send } from './grants.ts';

/** A plan document's name is a digest of 64 characters. `plans/*` would also match saved plans and the digests of values. */
const planDocuments = `plans/${'?'.repeat(64)}.json`;

/** The keys that the console reads. */
export const consoleObjects = ['receipts/*', 'runs/*', 'words/*', planDocuments];

interface ConsoleResources {
  readonly table: Table;
  readonly bucket: Bucket;
  readonly control: IQueue;
  readonly secret: CfnSecret;
}

/** The console reads state and records requests. It has no key of the installation or the App, and cannot write a ledger. */
export const consoleGrants = ({ table, bucket, control, secret }: ConsoleResources): PolicyStatement[] => [
  inPartitions(table, ['dynamodb:GetItem', 'dynamodb:Query'], ['RUN#*', 'PLAN#*', 'SCOPE#*', 'ENV#*', 'NAMES#*']),
  queryIndex(table, 'repo'),
  inPartitions(table, ['dynamodb:GetItem', 'dynamodb:PutItem'], ['DELIVERY#console#*']),
  allow(['s3:GetObject'], ...consoleObjects.map((keys) => bucket.arnForObjects(keys))),
  allow(['s3:ListBucket'], bucket.bucketArn),
  ...readVersions(bucket),
  send(control),
  readSecrets(secret),
];
