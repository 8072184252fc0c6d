import { z } from 'zod';
import { unsupported } from '../template/unsupported.ts';
import { entryKey } from './function.ts';
import { identityOf } from './identity.ts';
import type { ResourceKind } from './kind.ts';
import { targetFunctionId } from './target-function.ts';

const properties = z.looseObject({
  EventSourceArn: z.string(),
  FunctionName: z.string(),
  BatchSize: z.coerce.number().default(10),
  Enabled: z.boolean().default(true),
  FunctionResponseTypes: z.array(z.string()).default([]),
  ScalingConfig: z.looseObject({ MaximumConcurrency: z.coerce.number() }).optional(),
});

/** Default concurrency, matching the initial number of Lambda pollers. */
const unsetConcurrency = 5;

/** A queue that feeds a function. */
export const eventSourceMapping: ResourceKind = {
  types: ['AWS::Lambda::EventSourceMapping'],
  identity: ({ id }) => identityOf(id, id, { Id: id }),
  async create(resource, parts) {
    const mapping = properties.parse(resource.properties);
    const source = parts.find(mapping.EventSourceArn);
    if (source?.type !== 'AWS::SQS::Queue')
      throw unsupported(resource.id, `its source ${mapping.EventSourceArn} is not a queue in this template`);
    const functionId = targetFunctionId(resource, mapping.FunctionName, parts);
    const reader = parts.find(mapping.FunctionName);
    const role = await parts.roles.assume(
      String(reader?.metadata[entryKey]),
      reader?.properties['Role'] as string | undefined,
    );
    // Lambda refuses to create a mapping whose function cannot poll the queue.
    for (const action of ['sqs:ReceiveMessage', 'sqs:DeleteMessage', 'sqs:GetQueueAttributes']) {
      const refusal = role.refusal(action, mapping.EventSourceArn);
      if (refusal) throw unsupported(resource.id, refusal);
    }
    if (!mapping.Enabled) return;
    parts.mappings.add({
      functionId,
      queueName: source.identity.name,
      queueUrl: source.identity.ref,
      queueArn: mapping.EventSourceArn,
      fifo: source.identity.name.endsWith('.fifo'),
      batchSize: mapping.BatchSize,
      maximumConcurrency: mapping.ScalingConfig?.MaximumConcurrency ?? unsetConcurrency,
      reportsFailures: mapping.FunctionResponseTypes.includes('ReportBatchItemFailures'),
    });
  },
};
