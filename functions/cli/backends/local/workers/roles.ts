import { codedError, LockkeeperError } from '../../../../../shared/errors/error.ts';
import type { Roles } from '../../../../../shared/ports/roles.ts';
import type { Context } from '../../../model/context.ts';

/**
 * Local runs have no line worker role for a stack role to trust. Only keyless access and signed lines, which have no
 * other way to sign in, assume the role with the user's own AWS credentials.
 */
export const localRoles = (environment: Context['environment']): Required<Roles> => ({
  async assume(role) {
    throw codedError(
      'ROLE_REFUSED',
      `The role ${role} can only be assumed by a deployed installation. Local runs use \`stacks.env\` and \`stacks.secrets\`.`,
      'Run with `--installation <name>`, or use an environment whose `stacks` policy has no role.',
    );
  },
  async federate(role, session, audiences) {
    const [{ assumedRoles }, { sts, withCredentials }, { callerCredentials }] = await Promise.all([
      import('../../../../../shared/platform/aws/assumed-roles.ts'),
      import('../../../../../shared/platform/aws/aws-clients.ts'),
      import('../../credentials.ts'),
    ]);
    const client = sts(withCredentials(environment, callerCredentials(environment)));
    await Promise.all([client.config.region(), client.config.credentials()]).catch((cause: unknown) => {
      const message = `Assuming the role ${role} needs your AWS credentials and a region.`;
      const hint = 'Sign in to AWS and set AWS_PROFILE or AWS_REGION, then run again.';
      throw new LockkeeperError({ code: 'ROLE_REFUSED', message, hint }, { cause });
    });
    const untrusted = 'Add your own AWS principal to the role’s trust policy, or run with `--installation <name>`.';
    return assumedRoles(client, untrusted).federate(role, session, audiences);
  },
});
