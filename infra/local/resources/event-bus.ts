import { arn } from '../template/endpoints.ts';
import { named } from './identity.ts';
import type { ResourceKind } from './kind.ts';

/** A bus has no state: rules are matched by bus name. */
export const eventBus: ResourceKind = {
  types: ['AWS::Events::EventBus'],
  identity: named('Name', (name) => ({ Arn: arn('events', `event-bus/${name}`), Name: name })),
  create: () => undefined,
};
