import { account } from '../template/endpoints.ts';
import { named } from './identity.ts';
import type { ResourceKind } from './kind.ts';

/** An IAM role. Only its inline policies count; they are read when a resource assumes it. */
export const role: ResourceKind = {
  types: ['AWS::IAM::Role'],
  identity: named('RoleName', (name) => ({ Arn: `arn:aws:iam::${account}:role/${name}` })),
  // Having `create` makes the model resolve the policies.
  create: () => undefined,
};
