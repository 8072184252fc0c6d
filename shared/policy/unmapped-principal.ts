import { LockkeeperError } from '../errors/error.ts';
import { principalPattern } from './schema/principal.ts';

export function unmappedPrincipalError(principal: string): LockkeeperError {
  const message = `${principal} is not mapped to a user in lockkeeper.yaml on the default branch.`;
  const hint = principalPattern.test(principal)
    ? `Add an entry to \`environments.<name>.approvers\` with \`github: <login>\` and \`aws: ${principal}\`.`
    : 'This kind of principal cannot be mapped to a user. Sign in as an IAM user or assume a role.';
  return new LockkeeperError({ code: 'APPROVER_NOT_A_PERSON', message, hint });
}
