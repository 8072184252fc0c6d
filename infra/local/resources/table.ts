import { z } from 'zod';
import { arn } from '../template/endpoints.ts';
import { named } from './identity.ts';
import type { ResourceKind } from './kind.ts';

const keySchema = z.array(z.object({ AttributeName: z.string(), KeyType: z.enum(['HASH', 'RANGE']) }));
const projection = z.object({
  ProjectionType: z.enum(['ALL', 'KEYS_ONLY', 'INCLUDE']),
  NonKeyAttributes: z.array(z.string()).optional(),
});
const index = z.object({ IndexName: z.string(), KeySchema: keySchema, Projection: projection });
/** The properties that CreateTable takes as they are. Parsing drops the others. */
const properties = z.object({
  AttributeDefinitions: z.array(z.object({ AttributeName: z.string(), AttributeType: z.enum(['S', 'N', 'B']) })),
  KeySchema: keySchema,
  GlobalSecondaryIndexes: z.array(index).optional(),
});

/** A DynamoDB table with its indexes. Time to live is left out: the emulator deletes nothing, and nothing may rely on deletion. */
export const table: ResourceKind = {
  types: ['AWS::DynamoDB::Table', 'AWS::DynamoDB::GlobalTable'],
  identity: named('TableName', (name) => {
    const own = arn('dynamodb', `table/${name}`);
    return { Arn: own, StreamArn: `${own}/stream/local`, TableId: name };
  }),
  create(resource, { dataPlane }) {
    const schema = properties.parse(resource.properties);
    return dataPlane.createTable({ TableName: resource.identity.name, BillingMode: 'PAY_PER_REQUEST', ...schema });
  },
};
