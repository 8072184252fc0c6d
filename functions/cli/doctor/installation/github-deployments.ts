import type { Policy } from '../../../../shared/model/config/policy.ts';
import type { AppDescription, Installation } from '../../../../shared/platform/github/client/app.ts';
import { covers, deploymentsAccess } from '../../../../shared/platform/github/client/app-permissions.ts';
import { type Finding, failure, passed, warning } from '../report.ts';

const check = 'GitHub deployments';

const recordedIn = (policy: Policy | undefined): string =>
  Object.entries(policy?.environments ?? {})
    .flatMap(([name, { githubDeployments }]) => (githubDeployments ? [name] : []))
    .join(', ');

/** Whether the App may record deployments. No finding unless the policy asks for them. */
export function deploymentFindings(
  policy: Policy | undefined,
  app: AppDescription,
  installations: readonly Installation[],
): Finding[] {
  const environments = recordedIn(policy);
  if (environments === '') return [];
  const mayWrite = ({ permissions }: AppDescription | Installation): boolean =>
    covers(permissions['deployments'], deploymentsAccess);
  if (!mayWrite(app)) {
    const remedy =
      'In the GitHub App’s settings, Permissions & events, set Deployments to read and write. Each owner then has to accept it.';
    return [failure(check, `the App cannot write them, so none is recorded for ${environments}`, remedy)];
  }
  const behind = installations
    .filter((installation) => !mayWrite(installation))
    .map(({ account }) => account?.login ?? 'an unnamed account');
  if (behind.length === 0) return [passed(check, `recorded for ${environments}`)];
  // Only a warning, since this repository may belong to another of the accounts.
  const report = behind.length === installations.length ? failure : warning;
  return [
    report(
      check,
      `write access is not accepted by ${behind.join(', ')}`,
      'Ask the owner to accept the new permissions.',
    ),
  ];
}

/** For runs in CI, which record none. */
export function deploymentFindingsInCi(policy: Policy | undefined): Finding[] {
  const environments = recordedIn(policy);
  const says = `\`github_deployments\` needs an installation, so it does nothing for ${environments}`;
  const remedy = 'Remove it. GitHub itself records a deployment for each Actions job that has an `environment`.';
  return environments === '' ? [] : [warning(check, says, remedy)];
}
