import {
  DeleteCommand,
  type DynamoDBDocumentClient,
  GetCommand,
  PutCommand,
  QueryCommand,
  type QueryCommandInput,
  UpdateCommand,
} from '@aws-sdk/lib-dynamodb';
import type { Clock } from '../../ports/clock.ts';
import {
  type Change,
  type Condition,
  type IndexQuery,
  type Item,
  type Key,
  ResponseLost,
  type Table,
  type WriteResponse,
} from '../../ports/table.ts';
import { indexes } from '../../table/indexes.ts';
import { systemClock } from '../clock.ts';
import { awsRequestError, classifyAwsFailure, exceptionName } from './aws-errors.ts';
import { conditionExpression, isEmptySet, placeholders, updateExpression } from './dynamo-expression.ts';
import { retryThrottled } from './throttling.ts';

export interface DynamoTableOptions {
  readonly name: string;
  /** Must have SDK retries disabled. See `dynamoWrites`. */
  readonly writes: DynamoDBDocumentClient;
  readonly reads: DynamoDBDocumentClient;
  /** Time limit for a write, in ms. Callers start a write only if this much time remains before their deadlines (P1.2). */
  readonly writeTimeout: number;
  readonly clock?: Clock;
}

/**
 * Implements Table on DynamoDB, using single-item conditional writes only. After a timeout, network error or 5xx, `write` reports a lost
 * response.
 * @throws LockkeeperError STORE_UNREACHABLE if a request was rejected, stayed throttled or was never sent, or a read ran out of retries.
 */
export function dynamoTable({ name, writes, reads, writeTimeout, clock = systemClock }: DynamoTableOptions): Table {
  const TableName = name;
  // Retries share the write's one time-out, which callers have checked against their lease. The last attempt keeps half of it.
  const retry = { clock, withinMs: writeTimeout / 2 };

  async function read<T>(what: string, request: () => Promise<T>): Promise<T> {
    try {
      return await retryThrottled(request, retry);
    } catch (error) {
      throw awsRequestError(what, error);
    }
  }

  async function get(key: Key): Promise<Item | undefined> {
    const response = await read(`reading ${key.pk} / ${key.sk}`, () =>
      reads.send(new GetCommand({ TableName, Key: { pk: key.pk, sk: key.sk }, ConsistentRead: true })),
    );
    return response.Item as Item | undefined;
  }

  function query(pk: string, prefix: string, limit?: number): Promise<Item[]> {
    const use = placeholders();
    const parts = [`${use.name('pk')} = ${use.value(pk)}`];
    if (prefix !== '') parts.push(`begins_with(${use.name('sk')}, ${use.value(prefix)})`);
    return pages(
      `listing ${pk}`,
      { TableName, KeyConditionExpression: parts.join(' AND '), ...use.parts(), ConsistentRead: true },
      limit,
    );
  }

  async function list(indexQuery: IndexQuery): Promise<Item[]> {
    const { index, partition, atMost, prefix = '', newestFirst = false, limit } = indexQuery;
    const attributes = indexes[index];
    if (atMost !== undefined && prefix > atMost) return [];
    const use = placeholders();
    const parts = [`${use.name(attributes.partition)} = ${use.value(partition)}`];
    // DynamoDB allows one sort key condition, so query the range and filter by prefix afterwards.
    if (atMost !== undefined && prefix !== '')
      parts.push(`${use.name(attributes.sort)} BETWEEN ${use.value(prefix)} AND ${use.value(atMost)}`);
    else if (atMost !== undefined) parts.push(`${use.name(attributes.sort)} <= ${use.value(atMost)}`);
    else if (prefix !== '') parts.push(`begins_with(${use.name(attributes.sort)}, ${use.value(prefix)})`);
    const input = {
      TableName,
      IndexName: index,
      KeyConditionExpression: parts.join(' AND '),
      ...use.parts(),
      ScanIndexForward: !newestFirst,
    };
    return pages(`listing ${index} ${partition}`, input, limit, (item) =>
      String(item[attributes.sort]).startsWith(prefix),
    );
  }

  async function pages(
    what: string,
    input: QueryCommandInput,
    limit = Number.POSITIVE_INFINITY,
    fits: (item: Item) => boolean = () => true,
  ): Promise<Item[]> {
    const found: Item[] = [];
    let from: QueryCommandInput['ExclusiveStartKey'];
    do {
      const page: QueryCommandInput = {
        ...input,
        ExclusiveStartKey: from,
        ...(Number.isFinite(limit) ? { Limit: limit } : {}),
      };
      const response = await read(what, () => reads.send(new QueryCommand(page)));
      found.push(...((response.Items ?? []) as Item[]).filter(fits));
      from = response.LastEvaluatedKey;
    } while (from !== undefined && found.length < limit);
    return found.slice(0, limit);
  }

  async function write(key: Key, change: Change, when: Condition): Promise<WriteResponse> {
    try {
      const timeout = AbortSignal.timeout(writeTimeout);
      const response = await retryThrottled(() => send({ pk: key.pk, sk: key.sk }, change, when, timeout), retry);
      return response.Attributes ? { applied: true, before: response.Attributes as Item } : { applied: true };
    } catch (error) {
      if (exceptionName(error) === 'ConditionalCheckFailedException') return { applied: false };
      if (classifyAwsFailure(error) === 'unknown')
        throw new ResponseLost(`no response to the write of ${key.pk} / ${key.sk}`, { cause: error });
      throw awsRequestError(`writing ${key.pk} / ${key.sk}`, error);
    }
  }

  function send(key: Key, change: Change, when: Condition, abortSignal: AbortSignal) {
    const use = placeholders();
    const condition = conditionExpression(when, use);
    const conditional = {
      TableName,
      ReturnValues: 'ALL_OLD' as const,
      ...(condition === undefined ? {} : { ConditionExpression: condition }),
    };
    if ('delete' in change)
      return writes.send(new DeleteCommand({ ...conditional, Key: key, ...use.parts() }), { abortSignal });
    if ('put' in change)
      return writes.send(
        new PutCommand({ ...conditional, Item: { ...withoutEmptySets(change.put), ...key }, ...use.parts() }),
        { abortSignal },
      );
    const update = updateExpression(change, use);
    return writes.send(
      new UpdateCommand({
        ...conditional,
        Key: key,
        ...(update === undefined ? {} : { UpdateExpression: update }),
        ...use.parts(),
      }),
      {
        abortSignal,
      },
    );
  }

  return { get, query, list, write };
}

const withoutEmptySets = (item: Record<string, unknown>) =>
  Object.fromEntries(Object.entries(item).filter(([, value]) => !isEmptySet(value)));
