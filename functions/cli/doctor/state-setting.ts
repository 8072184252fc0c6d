import { policyPath } from '../../../shared/policy/policy-file.ts';
import { stateHome } from '../checkout/state-home.ts';
import type { Context } from '../model/context.ts';
import { type Finding, warning } from './finding.ts';

/** Only warns, because jobs work without the setting. */
export async function checkStateSetting({
  cwd,
  environment,
}: Pick<Context, 'cwd' | 'environment'>): Promise<Finding[]> {
  if ((await stateHome(cwd, environment)).store !== 'undeclared') return [];
  const says = `${policyPath} has no \`state\`, so a clone without the secret would start a second ledger`;
  return [warning('state setting', says, 'Run `lockkeeper init --ci github`, and merge its changes.')];
}
