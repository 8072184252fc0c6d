/** Opens a state folder as the release did, with its libraries. Shares no code with the migration that it checks. */
import { existsSync, mkdirSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { ScanCommand } from '@aws-sdk/lib-dynamodb';
import { credentials } from '../../../infra/local/template/endpoints.ts';
import { dynamoReads } from '../../../shared/platform/aws/aws-clients.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { startDynalite } from '../../contract/dynalite.ts';

export async function releasedItems(folder: string): Promise<Item[]> {
  const { url, stop } = await startDynalite({ path: join(folder, 'table') });
  const client = dynamoReads({ ...credentials, AWS_ENDPOINT_URL_DYNAMODB: url });
  const scan = new ScanCommand({ TableName: 'lockkeeper-StateTable962DE04C' });
  return (await client.send(scan).finally(stop)).Items as Item[];
}

/** Leaves a message in one of the folder's queues. */
export async function sendAsRelease(folder: string, queueName: string, body: string): Promise<void> {
  const part = (file: string) => import(new URL(file, import.meta.resolve('fauxqs')).href);
  const [{ SqsStore }, { SnsStore }, { PersistenceManager }] = await Promise.all(
    ['sqs/sqsStore.js', 'sns/snsStore.js', 'persistence.js'].map(part),
  );
  const [store, persistence] = [new SqsStore(), new PersistenceManager(join(folder, 'queues'))];
  persistence.loadSqsAndSns(store, new SnsStore());
  Object.assign(store.getQueueByName(queueName), { persistence }).enqueue(SqsStore.createMessage(body));
  persistence.close();
}

interface Version {
  readonly key: string;
  readonly id: string;
  readonly etag: string;
  readonly blob: string;
}

type Change =
  | { readonly change: 'bucket' }
  | { readonly change: 'version'; readonly version: Version }
  | { readonly change: 'remove'; readonly key: string; readonly id: string };

/** Replays the bucket's log and returns every object version. The release does this before it opens its table. */
export function openAsRelease(folder: string): (Version & { body(): string })[] {
  const [blobs, log] = [join(folder, 'bucket/blobs'), join(folder, 'bucket/log.jsonl')];
  mkdirSync(blobs, { recursive: true });
  if (!existsSync(log)) return [];
  const text = readFileSync(log, 'utf8');
  const whole = text.slice(0, text.lastIndexOf('\n') + 1);
  if (whole.length < text.length) truncateSync(log, Buffer.byteLength(whole));
  const versions = new Map<string, Version>();
  for (const line of whole.split('\n').filter(Boolean)) {
    const one = JSON.parse(line) as Change;
    if (one.change === 'version') versions.set(`${one.version.key} ${one.version.id}`, one.version);
    if (one.change === 'remove') versions.delete(`${one.key} ${one.id}`);
  }
  return [...versions.values()].map((one) => ({ ...one, body: () => readFileSync(join(blobs, one.blob), 'utf8') }));
}
