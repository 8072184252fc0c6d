import { type Environment, s3Reads, s3Writes } from '../../../shared/platform/clients.ts';
import { s3Objects } from '../../../shared/platform/s3-objects.ts';
import { requireVariable } from '../../variable.ts';
import { createBasePorts } from '../../worlds.ts';
import type { Store } from '../model/session.ts';

/** `environment`: the controller's variables, from the stack of this process or of the one that holds the folder. */
export function storeOf(environment: Environment): Store {
  const ports = createBasePorts(environment);
  const bucket = requireVariable(environment, 'BUCKET_NAME');
  return { ...ports, objects: s3Objects({ bucket, writes: s3Writes(environment), reads: s3Reads(environment), clock: ports.clock }) };
}
