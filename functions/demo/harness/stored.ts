import { GetObjectCommand, ListObjectVersionsCommand } from '@aws-sdk/client-s3';
import { paginateScan } from '@aws-sdk/lib-dynamodb';
import type { Item } from '../../../shared/ports/table.ts';
import type { InstallationHarness } from './harness.ts';

/** Scans the table directly. */
export async function everyItem(harness: InstallationHarness): Promise<Item[]> {
  const client = harness.clients.dynamo;
  const name = harness.emulator.functionEnvironment('run-controller')['TABLE_NAME'] as string;
  const items: Item[] = [];
  for await (const page of paginateScan({ client }, { TableName: name, ConsistentRead: true }))
    items.push(...((page.Items ?? []) as Item[]));
  return items;
}

/** Bodies by key and version id. A version never changes, and tests read the whole bucket many times. */
const bodies = new Map<string, string>();

/** Every version of every object below a prefix, oldest first within a key. */
export async function everyVersion(
  harness: InstallationHarness,
  prefix = '',
): Promise<{ key: string; body: string }[]> {
  const client = harness.clients.s3;
  const bucket = harness.emulator.functionEnvironment('run-controller')['BUCKET_NAME'] as string;
  const found: { key: string; version: string }[] = [];
  let markers: { KeyMarker?: string; VersionIdMarker?: string } = {};
  for (;;) {
    const page = await client.send(new ListObjectVersionsCommand({ Bucket: bucket, Prefix: prefix, ...markers }));
    found.push(
      ...(page.Versions ?? []).map(({ Key, VersionId }) => ({ key: String(Key), version: String(VersionId) })),
    );
    if (!page.IsTruncated) break;
    markers = { KeyMarker: String(page.NextKeyMarker), VersionIdMarker: String(page.NextVersionIdMarker) };
  }
  const read = async ({ key, version }: { key: string; version: string }) => {
    const known = bodies.get(`${key} ${version}`);
    if (known !== undefined) return { key, body: known };
    const object = await client.send(new GetObjectCommand({ Bucket: bucket, Key: key, VersionId: version }));
    const body = (await object.Body?.transformToString()) ?? '';
    bodies.set(`${key} ${version}`, body);
    return { key, body };
  };
  return Promise.all(found.toReversed().map(read));
}
