import { AssumeRoleCommand, type STSClient } from '@aws-sdk/client-sts';
import { account } from './endpoint.ts';

/** A user with their own AWS credentials. */
export interface Person {
  readonly github: string;
  /** The STS ARN, as listed in lockkeeper.yaml. */
  readonly principal: string;
  readonly credentials: Readonly<Record<string, string>>;
}

/** Assumes a role for the user. Without one, the endpoint treats every caller as the root user. */
export async function personOf(sts: STSClient, github: string): Promise<Person> {
  const asked = { RoleArn: `arn:aws:iam::${account}:role/${github}`, RoleSessionName: github };
  const { Credentials, AssumedRoleUser } = await sts.send(new AssumeRoleCommand(asked));
  if (!Credentials || !AssumedRoleUser) throw new Error('AssumeRole returned no credentials');
  return {
    github,
    principal: String(AssumedRoleUser.Arn),
    credentials: {
      AWS_ACCESS_KEY_ID: String(Credentials.AccessKeyId),
      AWS_SECRET_ACCESS_KEY: String(Credentials.SecretAccessKey),
      AWS_SESSION_TOKEN: String(Credentials.SessionToken),
    },
  };
}
