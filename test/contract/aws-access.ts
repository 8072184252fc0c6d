import type { AwsAccess } from '../../shared/adapters/sigv4/signed-http.ts';
import type { RoleGrant } from '../../shared/model/op/op.ts';
import { awsWire } from '../../shared/platform/aws/wire.ts';

export const grantIn = (account: unknown): Required<RoleGrant> => ({
  session: 'test',
  plan: `arn:aws:iam::${account}:role/lockkeeper-stack-plan`,
  apply: `arn:aws:iam::${account}:role/lockkeeper-stack-apply`,
});

/** Stands in for STS. By default, a request's access key is the name of its role. */
export const awsAccess = (secret: string, keyId?: string, token = secret): AwsAccess => ({
  wire: async () => awsWire,
  assume: async (role) => ({
    AWS_ACCESS_KEY_ID: keyId ?? role.replace(/.*\//, ''),
    AWS_SECRET_ACCESS_KEY: secret,
    AWS_SESSION_TOKEN: token,
  }),
});
