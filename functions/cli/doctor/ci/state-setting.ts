import { policyPath } from '../../../../shared/policy/policy.ts';
import { stateHome } from '../../checkout/project/state-home.ts';
import { githubPath, gitlabPath, readsOneSecret } from '../../ci/workflow-names.ts';
import { workflowText } from '../../github-settings/workflow-needs.ts';
import type { Context } from '../../model/context.ts';
import { type Finding, warning } from '../report.ts';

const hosts = [
  { path: githubPath, ci: 'github' },
  { path: gitlabPath, ci: 'gitlab' },
];

/** Only warns, because jobs work without the setting. */
export async function checkStateSetting({
  cwd,
  environment,
}: Pick<Context, 'cwd' | 'environment'>): Promise<Finding[]> {
  const host = hosts.find(({ path }) => workflowText(cwd, path) !== '');
  if (!host || (await stateHome(cwd, environment)).store !== 'undeclared') return [];
  const says = `${policyPath} has no \`state\`, so a clone without the secret would start a second ledger`;
  const update = { verb: 'init', flags: { ci: host.ci }, how: 'and merge its changes' } as const;
  // `init` adds the setting only for a workflow that reads the one secret, which that of 0.2.0 does not.
  const isFirstForm = !readsOneSecret(workflowText(cwd, host.path));
  const flags = { ...update.flags, 'ci-source': { blank: 'source' } };
  return [warning('state setting', says, isFirstForm ? { ...update, flags, first: `delete ${host.path}` } : update)];
}
