import { dynamoReads, dynamoWrites, type Environment, sqs } from '../../shared/platform/aws/aws-clients.ts';
import { dynamoTable } from '../../shared/platform/aws/dynamo-table.ts';
import { sqsQueues } from '../../shared/platform/aws/sqs-queues.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import type { Clock } from '../../shared/ports/clock.ts';
import type { Log } from '../../shared/ports/log.ts';
import type { Table } from '../../shared/ports/table.ts';
import { requireVariable } from '../runtime/variable.ts';
import type { RecordPorts } from './put-once.ts';

const ids = ulids();

/**
 * Creates the ports for storing and queuing an event. Reads the environment on every invocation, because the local emulator runs several
 * installations in one process.
 * @param writeTimeout in milliseconds. It must fit within the sender's timeout.
 */
export function createRecordPorts(
  environment: Environment,
  log: Log,
  writeTimeout: number,
): RecordPorts & { readonly table: Table; readonly clock: Clock; readonly log: Log } {
  return {
    table: dynamoTable({
      name: requireVariable(environment, 'TABLE_NAME'),
      writes: dynamoWrites(environment),
      reads: dynamoReads(environment),
      writeTimeout,
    }),
    // These functions have no access to the lines queue.
    queues: sqsQueues({
      client: sqs(environment),
      control: requireVariable(environment, 'CONTROL_QUEUE_URL'),
      lines: '',
      clock: systemClock,
    }),
    clock: systemClock,
    ids,
    log,
  };
}
