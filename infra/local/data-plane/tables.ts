import { setImmediate } from 'node:timers/promises';
import dynalite from 'dynalite';
import { type Listening, listenOnLoopback } from '../../../shared/platform/loopback.ts';
import type { Enforcer } from '../iam/enforcer.ts';
import { enforceRoles } from '../iam/guard.ts';
import type { RequestCounter } from '../wire/request-counts.ts';
import { partitionLimit, throttleWrites } from './partition-limit.ts';

/** DynamoDB's CreateTable input. */
export interface TableSpec {
  readonly TableName: string;
  readonly [property: string]: unknown;
}

export interface Tables {
  readonly url: string;
  readonly port: number;
  /** Resolves when the table can be used. */
  create(spec: TableSpec): Promise<void>;
  stop(): Promise<void>;
}

/** DynamoDB on dynalite, in memory. */
export async function startTables(counter: RequestCounter, enforcer: Enforcer): Promise<Tables> {
  const server = dynalite({ createTableMs: 0, updateTableMs: 0, deleteTableMs: 0 });
  throttleWrites(
    server,
    partitionLimit(() => Date.now()),
  );
  server.on('request', (request) => counter.count('dynamodb', request));
  const listening = await listenOnLoopback(enforceRoles(server, enforcer));
  return {
    url: listening.url,
    port: listening.port,
    create: (spec) => createTable(listening, spec),
    stop: () => listening.close(),
  };
}

async function createTable({ url }: Listening, spec: TableSpec): Promise<void> {
  const created = await call(url, 'CreateTable', spec);
  if (created.status !== 200) throw new Error(`table ${spec.TableName}: ${created.text}`);
  // A new table is briefly CREATING even with `createTableMs: 0`.
  while (!(await call(url, 'DescribeTable', { TableName: spec.TableName })).text.includes('"TableStatus":"ACTIVE"'))
    await setImmediate();
}

/** dynalite requires a well-formed signature header but does not verify it. */
const unsigned = 'AWS4-HMAC-SHA256 Credential=local, SignedHeaders=host, Signature=none';

async function call(url: string, operation: string, input: unknown): Promise<{ status: number; text: string }> {
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      'content-type': 'application/x-amz-json-1.0',
      'x-amz-target': `DynamoDB_20120810.${operation}`,
      'x-amz-date': '20000101T000000Z',
      authorization: unsigned,
    },
    body: JSON.stringify(input),
  });
  return { status: response.status, text: await response.text() };
}
