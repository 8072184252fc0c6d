import { CreateTableCommand, DeleteTableCommand, DescribeTableCommand } from '@aws-sdk/client-dynamodb';
import { expect, vi } from 'vitest';
import { dynamoReads, dynamoWrites } from '../../shared/platform/aws/aws-clients.ts';
import { dynamoTable } from '../../shared/platform/aws/dynamo-table.ts';
import type { Table } from '../../shared/ports/table.ts';
import { indexes } from '../../shared/table/indexes.ts';
import { type AwsTarget, endpointOf, patience, uniqueName } from './aws-target.ts';
import { type LosingProxy, losingProxy } from './losing-proxy.ts';
import type { TableUnderTest } from './table-contract.ts';
import { withCleanup } from './with-cleanup.ts';

export interface ProxiedTable extends TableUnderTest {
  /** The same table behind a proxy of its own. */
  connect(writeTimeout?: number): Promise<{ table: Table; proxy: LosingProxy }>;
}

/** Creates a temporary table behind a proxy that can drop responses. */
export function tableAt({ environment }: AwsTarget): Promise<ProxiedTable> {
  return withCleanup(async (defer) => {
    const name = uniqueName();
    const client = dynamoReads(environment);
    await client.send(createTable(name));
    defer(() => client.send(new DeleteTableCommand({ TableName: name })));
    await vi.waitFor(
      async () =>
        expect((await client.send(new DescribeTableCommand({ TableName: name }))).Table?.TableStatus).toBe('ACTIVE'),
      patience,
    );

    const connect: ProxiedTable['connect'] = async (writeTimeout = patience.timeout) => {
      const proxy = await losingProxy(endpointOf(environment, 'DYNAMODB'));
      defer(proxy.stop);
      const proxied = { ...environment, AWS_ENDPOINT_URL_DYNAMODB: proxy.url };
      return {
        proxy,
        table: dynamoTable({
          name,
          writes: proxy.signed(dynamoWrites(proxied)),
          reads: proxy.signed(dynamoReads(proxied)),
          writeTimeout,
        }),
      };
    };
    const { table, proxy } = await connect();
    return {
      table,
      connect,
      loseNextWrite: (effect: 'done' | 'never') =>
        proxy.next(effect === 'done' ? 'answer lost' : 'hung up', ({ headers }) =>
          /\.(Put|Update|Delete)Item$/.test(String(headers['x-amz-target'])),
        ),
    };
  });
}

function createTable(name: string): CreateTableCommand {
  const attributes = ['pk', 'sk', ...Object.values(indexes).flatMap(({ partition, sort }) => [partition, sort])];
  const keys = (partition: string, sort: string) => [
    { AttributeName: partition, KeyType: 'HASH' as const },
    { AttributeName: sort, KeyType: 'RANGE' as const },
  ];
  return new CreateTableCommand({
    TableName: name,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: attributes.map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
    KeySchema: keys('pk', 'sk'),
    GlobalSecondaryIndexes: Object.entries(indexes).map(([IndexName, { partition, sort }]) => ({
      IndexName,
      KeySchema: keys(partition, sort),
      Projection: { ProjectionType: 'ALL' },
    })),
  });
}
