import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { GetObjectCommand, ListObjectVersionsCommand, S3Client } from '@aws-sdk/client-s3';
import { GetQueueAttributesCommand, ListQueuesCommand, SQSClient } from '@aws-sdk/client-sqs';
import { DynamoDBDocumentClient, ScanCommand, type ScanCommandOutput } from '@aws-sdk/lib-dynamodb';
import type { Kept } from '../../functions/demo/keep.ts';
import type { DemoResult } from '../../functions/demo/output/result.ts';
import type { SimState } from '../../infra/simulator/registry/state.ts';
import type { LoggedRequest } from '../../infra/simulator/wire/log.ts';
import { packedBuild } from '../support/package.ts';

/** Runs `npm start -- --json --keep` as a child process and reads its state through its endpoints. */
export interface DemoProcess {
  readonly process: ChildProcess;
  readonly document: DemoResult & { readonly kept: Kept };
  printed(): { readonly out: string; readonly err: string };
  /** Sends Ctrl-C and resolves with the exit code. */
  interrupt(): Promise<number | null>;
}

export type TableItem = Readonly<Record<string, unknown>> & { readonly pk: string; readonly sk: string };

export interface StoredVersion {
  readonly key: string;
  readonly body: string;
}

const program = new URL('../../functions/demo/start.ts', import.meta.url).pathname;

/** `.ci/run` has already run a demo that builds its own bundles. */
export const bundles: readonly string[] = packedBuild ? ['--bundles', packedBuild] : [];

/** The prefix that runs a command on one of this process's cores. Empty without `taskset`. */
function onOneCore(): string[] {
  const { stdout } = spawnSync('taskset', ['-cp', String(process.pid)], { encoding: 'utf8' });
  const core = /: (\d+)/.exec(stdout ?? '')?.[1];
  return core === undefined ? [] : ['taskset', '-c', core];
}

/** Runs as on a slow machine's first start: on one core, and without a compile cache. */
export async function startDemo(...flags: string[]): Promise<DemoProcess> {
  const [command = '', ...args] = [...onOneCore(), process.execPath, program, '--json', '--keep', ...bundles, ...flags];
  const env = { ...process.env, NODE_DISABLE_COMPILE_CACHE: '1' };
  const child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  let [out, err] = ['', ''];
  const output = Promise.withResolvers<DemoProcess['document']>();
  child.stderr.on('data', (chunk: Buffer) => {
    err += chunk.toString();
  });
  child.stdout.on('data', (chunk: Buffer) => {
    out += chunk.toString();
    if (out.endsWith('\n}\n')) output.resolve(JSON.parse(out) as DemoProcess['document']);
  });
  const ended = new Promise<number | null>((resolve) => child.on('close', resolve));
  void ended.then((code) => output.reject(new Error(`the demo exited with code ${code}: ${err}`)));
  return {
    process: child,
    document: await output.promise,
    printed: () => ({ out, err }),
    interrupt() {
      child.kill('SIGINT');
      return ended;
    },
  };
}

const common = (aws: Kept['aws']) => ({
  region: String(aws['AWS_REGION']),
  credentials: { accessKeyId: 'reader', secretAccessKey: 'reader' },
});

export async function tableOf({ aws }: Kept): Promise<TableItem[]> {
  const client = new DynamoDBClient({ ...common(aws), endpoint: String(aws['AWS_ENDPOINT_URL_DYNAMODB']) });
  const items: TableItem[] = [];
  let from: ScanCommandOutput['LastEvaluatedKey'];
  do {
    const page = await DynamoDBDocumentClient.from(client).send(
      new ScanCommand({ TableName: aws['TABLE_NAME'], ExclusiveStartKey: from }),
    );
    items.push(...((page.Items ?? []) as TableItem[]));
    from = page.LastEvaluatedKey;
  } while (from);
  client.destroy();
  return items;
}

/** Every version of every object, oldest first within a key. */
export async function bucketOf({ aws }: Kept): Promise<StoredVersion[]> {
  const client = new S3Client({ ...common(aws), endpoint: String(aws['AWS_ENDPOINT_URL_S3']), forcePathStyle: true });
  const Bucket = aws['BUCKET_NAME'];
  const { Versions = [], IsTruncated } = await client.send(new ListObjectVersionsCommand({ Bucket }));
  if (IsTruncated) throw new Error('more versions than one page holds');
  const versions = await Promise.all(
    Versions.map(async ({ Key, VersionId }) => {
      const object = await client.send(new GetObjectCommand({ Bucket, Key, VersionId }));
      return { key: String(Key), body: (await object.Body?.transformToString()) ?? '' };
    }),
  );
  client.destroy();
  return versions.toReversed();
}

/** Visible and in-flight message counts by queue name. */
export async function depthsOf({ aws }: Kept): Promise<Record<string, number>> {
  const client = new SQSClient({ ...common(aws), endpoint: String(aws['AWS_ENDPOINT_URL_SQS']) });
  const { QueueUrls = [] } = await client.send(new ListQueuesCommand({}));
  const depths: Record<string, number> = {};
  for (const QueueUrl of QueueUrls) {
    const { Attributes = {} } = await client.send(new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ['All'] }));
    depths[QueueUrl.slice(QueueUrl.lastIndexOf('/') + 1)] =
      Number(Attributes['ApproximateNumberOfMessages']) + Number(Attributes['ApproximateNumberOfMessagesNotVisible']);
  }
  client.destroy();
  return depths;
}

export const cloudOf = (kept: Kept): Promise<SimState> => fetchJson(`${kept.control}/state`);
export const requestsOf = (kept: Kept): Promise<LoggedRequest[]> => fetchJson(`${kept.control}/requests`);

async function fetchJson<T>(url: string): Promise<T> {
  return (await (await fetch(url)).json()) as T;
}

/** Every message body that a function was given. */
export const messagesOf = ({ messages }: Kept): string[] =>
  readFileSync(messages, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .flatMap((line) => (JSON.parse(line) as { bodies?: string[] }).bodies ?? []);
