import { type Environment, s3Reads, s3Writes } from '../../../shared/platform/clients.ts';
import { s3Objects } from '../../../shared/platform/s3-objects.ts';
import { variable } from '../../variable.ts';
import { jobWorld } from '../../worlds.ts';
import type { Store } from '../model/session.ts';

/** `environment`: the controller's variables, from the stack of this process or of the one that holds the folder. */
export function storeOf(environment: Environment): Store {
  const world = jobWorld(environment);
  const bucket = variable(environment, 'BUCKET_NAME');
  return { ...world, objects: s3Objects({ bucket, writes: s3Writes(environment), reads: s3Reads(environment), clock: world.clock }) };
}
