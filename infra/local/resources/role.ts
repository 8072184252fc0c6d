import { account } from '../template/endpoints.ts';
import { identityOf, physicalName } from './identity.ts';
import type { ResourceKind } from './kind.ts';

/** An IAM role. Only its inline policies count; they are read when a resource assumes it. */
export const role: ResourceKind = {
  types: ['AWS::IAM::Role'],
  identity(declared) {
    const name = physicalName(declared, 'RoleName');
    return identityOf(name, name, { Arn: `arn:aws:iam::${account}:role/${name}` });
  },
  // Having `create` makes the model resolve the policies.
  create: () => undefined,
};
