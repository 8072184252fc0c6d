import type { Table } from 'aws-cdk-lib/aws-dynamodb';
import type { EventBus } from 'aws-cdk-lib/aws-events';
import { PolicyStatement } from 'aws-cdk-lib/aws-iam';
import type { Bucket } from 'aws-cdk-lib/aws-s3';
import type { CfnSecret } from 'aws-cdk-lib/aws-secretsmanager';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { foldersInUse, foldersRead, lineFoldersRead, lineFoldersWritten } from './bucket.ts';
import { type LockkeeperToolProjects, stackRoles } from './tool-projects.ts';

/** Permissions are listed explicitly because CDK's built-in grants allow more than is needed. */
export const allow = (actions: string[], ...resources: string[]): PolicyStatement =>
  new PolicyStatement({ actions, resources });

/** Allows puts in run partitions only. Inbound events are stored as `RUN#<id>` / `META`. */
export const putRunItems = (table: Table): PolicyStatement => inPartitions(table, ['dynamodb:PutItem'], ['RUN#*']);

/** Allows reading the names that a repository has had, so that the allow-list follows a rename. */
export const readRepositoryNames = (table: Table): PolicyStatement =>
  inPartitions(table, ['dynamodb:GetItem'], ['NAMES#*']);

/** Allows reading which runs wait for a commit's checks. */
export const readCheckWatches = (table: Table): PolicyStatement =>
  inPartitions(table, ['dynamodb:GetItem'], ['WATCH#*']);

/** Allows storing Slack interactions only. */
export const putClicks = (table: Table): PolicyStatement =>
  inPartitions(table, ['dynamodb:PutItem'], ['DELIVERY#slack#*']);

/** Reads and writes commands, decisions and run logs. Ledgers, leases and claims are out of reach. */
export const recordCliRequests = (table: Table): PolicyStatement[] => [
  inPartitions(table, ['dynamodb:GetItem', 'dynamodb:PutItem'], ['COMMAND#*', 'PLAN#*', 'RUN#*']),
  inPartitions(table, ['dynamodb:UpdateItem'], ['PLAN#*']),
  inPartitions(table, ['dynamodb:Query'], ['RUN#*']),
];

/** Reads approval requests, to report the age of the oldest. */
export const readApprovalRequests = (table: Table): PolicyStatement =>
  inPartitions(table, ['dynamodb:GetItem'], ['PLAN#*']);

const inPartitions = (table: Table, actions: string[], partitions: string[]): PolicyStatement =>
  new PolicyStatement({
    actions,
    resources: [table.tableArn],
    conditions: { 'ForAllValues:StringLike': { 'dynamodb:LeadingKeys': partitions } },
  });

/** The copies of plan file and policy that runs keep for a GitHub outage. */
export const storedPolicies = 'runs/*/seen-*';
export const readStoredPolicies = (bucket: Bucket): PolicyStatement =>
  allow(['s3:GetObject'], bucket.arnForObjects(storedPolicies));

/** Allows access by key. Scans, batches and transactions are not used. */
export const useItems = (table: Table): PolicyStatement =>
  allow(
    ['dynamodb:GetItem', 'dynamodb:Query', 'dynamodb:PutItem', 'dynamodb:UpdateItem', 'dynamodb:DeleteItem'],
    table.tableArn,
  );

export const queryIndex = (table: Table, index: 'due' | 'repo'): PolicyStatement =>
  allow(['dynamodb:Query'], `${table.tableArn}/index/${index}`);

export const send = (...queues: IQueue[]): PolicyStatement =>
  allow(['sqs:SendMessage'], ...queues.map((queue) => queue.queueArn));

/** Event source permissions, plus ChangeMessageVisibility to defer a message until another worker's claim expires. */
export const consume = (...queues: IQueue[]): PolicyStatement =>
  allow(
    ['sqs:ReceiveMessage', 'sqs:DeleteMessage', 'sqs:GetQueueAttributes', 'sqs:ChangeMessageVisibility'],
    ...queues.map((queue) => queue.queueArn),
  );

export const readSecrets = (...arns: (string | CfnSecret)[]): PolicyStatement =>
  allow(['secretsmanager:GetSecretValue'], ...arns.map((arn) => (typeof arn === 'string' ? arn : arn.ref)));

export const readParameters = (...arns: string[]): PolicyStatement => allow(['ssm:GetParameter'], ...arns);

/** Access to tool job mailboxes, saved plans and tool output. Without ListBucket, S3 returns 403 for a missing key. */
export const useToolObjects = (bucket: Bucket): PolicyStatement[] => [
  allow(['s3:GetObject'], ...lineFoldersRead.map((folder) => bucket.arnForObjects(`${folder}/*`))),
  allow(['s3:PutObject'], ...lineFoldersWritten.map((folder) => bucket.arnForObjects(`${folder}/*`))),
  allow(['s3:ListBucket'], bucket.bucketArn),
];

export const runTools = (projects: LockkeeperToolProjects): PolicyStatement =>
  allow(['codebuild:StartBuild', 'codebuild:StopBuild', 'codebuild:BatchGetBuilds'], ...projects.arns);

/** Allows stopping the apply of a run that lost its lease (P9). Plan jobs hold no lease. */
export const stopTools = (projects: LockkeeperToolProjects): PolicyStatement =>
  allow(['codebuild:StopBuild', 'codebuild:BatchGetBuilds'], ...projects.applyArns);

/** Allows running Conftest, which needs only the plan project. */
export const runPolicyJobs = (projects: LockkeeperToolProjects): PolicyStatement =>
  allow(['codebuild:StartBuild', 'codebuild:StopBuild', 'codebuild:BatchGetBuilds'], projects.plan.attrArn);

/** Allows assuming the stack roles named in the policy, whose credentials go to tool jobs. */
export const assumeStackRoles = (): PolicyStatement => allow(['sts:AssumeRole'], stackRoles);

/** The controller's bucket access, which excludes deletes. Without ListBucket, S3 returns 403 for a missing key. */
export const useObjects = (bucket: Bucket): PolicyStatement[] => [
  allow(['s3:GetObject'], ...foldersRead.map((folder) => bucket.arnForObjects(`${folder}/*`))),
  allow(['s3:PutObject'], ...foldersInUse.map((folder) => bucket.arnForObjects(`${folder}/*`))),
  allow(['s3:ListBucket'], bucket.bucketArn),
];

/** Recovery reads earlier versions of receipts. */
export const readVersions = (bucket: Bucket): PolicyStatement[] => [
  allow(['s3:GetObjectVersion'], bucket.arnForObjects('receipts/*')),
  allow(['s3:ListBucketVersions'], bucket.bucketArn),
];

export const publishEvents = (bus: EventBus): PolicyStatement => allow(['events:PutEvents'], bus.eventBusArn);

export const startExecutions = (stateMachineArn: string): PolicyStatement =>
  allow(['states:StartExecution'], stateMachineArn);

/**
 * Allows completing one state machine's task tokens. The service authorization reference lists no resource for this action, but IAM checks the
 * state machine ARN, as CDK's own grant assumes (aws/aws-cdk#8486).
 */
export const completeTasks = (stateMachineArn: string): PolicyStatement =>
  allow(['states:SendTaskSuccess'], stateMachineArn);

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
