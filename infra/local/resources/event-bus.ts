import { arn } from '../template/endpoints.ts';
import { identityOf, physicalName } from './identity.ts';
import type { ResourceKind } from './kind.ts';

/** A bus has no state: rules are matched by bus name. */
export const eventBus: ResourceKind = {
  types: ['AWS::Events::EventBus'],
  identity(declared) {
    const name = physicalName(declared, 'Name');
    return identityOf(name, name, { Arn: arn('events', `event-bus/${name}`), Name: name });
  },
  create: () => undefined,
};
