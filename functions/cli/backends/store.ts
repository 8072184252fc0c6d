import { type Environment, s3Reads, s3Writes } from '../../../shared/platform/aws/aws-clients.ts';
import { s3Objects } from '../../../shared/platform/aws/s3-objects.ts';
import { createBasePorts } from '../../runtime/ports.ts';
import { requireVariable } from '../../runtime/variable.ts';
import type { Store } from '../model/session.ts';

/** Creates the ports for the table, bucket and queue that the controller's environment variables name. */
export function createStore(environment: Environment): Store {
  const ports = createBasePorts(environment);
  const bucket = requireVariable(environment, 'BUCKET_NAME');
  return {
    ...ports,
    objects: s3Objects({ bucket, writes: s3Writes(environment), reads: s3Reads(environment), clock: ports.clock }),
  };
}
