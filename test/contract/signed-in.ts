import { AssumeRoleCommand } from '@aws-sdk/client-sts';
import { roleOf } from '../../functions/demo/actions/plans.ts';
import { sts } from '../../shared/platform/aws/aws-clients.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';

/** The emulator's variables, with the credentials of a session of this person's own role. */
export async function signedIn(
  { emulator }: Pick<EmulatorHarness, 'emulator'>,
  login: string,
): Promise<Record<string, string>> {
  const { Credentials } = await sts(emulator.environment).send(
    new AssumeRoleCommand({ RoleArn: roleOf(login), RoleSessionName: 'laptop' }),
  );
  return {
    ...emulator.environment,
    AWS_ACCESS_KEY_ID: String(Credentials?.AccessKeyId),
    AWS_SECRET_ACCESS_KEY: String(Credentials?.SecretAccessKey),
    AWS_SESSION_TOKEN: String(Credentials?.SessionToken),
  };
}
