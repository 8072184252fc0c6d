import type { Environment } from '../../../shared/platform/aws/aws-clients.ts';
import type { Store } from '../../queries/view.ts';
import { createBasePorts, createObjects } from '../../runtime/ports.ts';

/** Creates the ports for the table, bucket and queue that the controller's environment variables name. */
export function createStore(environment: Environment): Store {
  const ports = createBasePorts(environment);
  return { ...ports, objects: createObjects(environment) };
}
