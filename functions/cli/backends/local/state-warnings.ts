import type { Problem } from '../../../../shared/errors/error.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { scopeOwner } from '../../../../shared/plan/scope.ts';
import { hasHead, livePreviews, readHead, readIntactHead } from '../../../../shared/store/ledger/head.ts';
import { latestRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { scopeAddress, scopeKey } from '../../../../shared/table/keys.ts';
import type { Store } from '../../../queries/reader.ts';
import { inCi } from '../../checkout/git/ci-variables.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import type { Invocation, Target } from '../../model/input.ts';
import type { StorageOptions } from './state/local-storage.ts';

/** Warns when local state is missing or will not last. They describe this machine, so they are not stored. */
export async function stateWarnings(
  store: Pick<Store, 'table'>,
  target: Target & Pick<Invocation, 'command'> & Pick<StorageOptions, 'stored'>,
  where: { readonly repository: string; readonly scope: string; readonly environment: Context['environment'] },
): Promise<Problem[]> {
  const { command, stateDir } = target;
  const needsState = ['destroy', 'prune', 'forget', 'move'].includes(command);
  const previews = needsState ? await pullRequestWarnings(store, where.scope) : [];
  if (previews.length > 0) return previews;
  if (stateUrlOf(target, where.environment) !== undefined) return target.stored?.warning ? [target.stored.warning] : [];
  if (command === 'apply' && inCi(where.environment)) {
    const message = `This CI job keeps its state in ${stateDir}. Unless that folder is saved, the state will be lost, and later jobs cannot update or destroy these resources.`;
    return [{ code: 'STATE_EPHEMERAL', message }];
  }
  if (!needsState || (await readHead(store.table, where.scope))) return [];
  // The folder's existence proves nothing: a `plan` or an earlier `destroy` creates it.
  const isApply = ({ request }: Run): boolean => request.intent === 'apply';
  if (!inCi(where.environment) && (await latestRuns(store, where.repository)).some(isApply)) return [];
  const message = `There is no state for this scope in ${stateDir}. Resources that another job or machine applied are still live.`;
  return [{ code: 'STATE_MISSING', message }];
}

/** Warns if `--branch` finds nothing because the preview is stored under its pull request's number. */
async function pullRequestWarnings({ table }: Pick<Store, 'table'>, scope: string): Promise<Problem[]> {
  const at = scopeAddress(scope);
  const owner = scopeOwner(at.scope);
  if (typeof owner !== 'object' || !('branch' in owner) || (await hasHead(table, scope))) return [];
  const warnings: Problem[] = [];
  for (const preview of await livePreviews(table, at.repository)) {
    if (preview.plan !== at.plan || preview.environment !== at.environment) continue;
    if ((await readIntactHead(table, scopeKey(preview)))?.branch !== owner.branch) continue;
    const number = preview.scope.slice('pr-'.length);
    warnings.push({
      code: 'STATE_MISSING',
      message: `This branch’s preview belongs to pull request ${number}, and was not changed.`,
      hint: `Run the command again with --pr ${number}.`,
    });
  }
  return warnings;
}

export const withWarnings = (report: RunReport, warnings: readonly Problem[]): RunReport => ({
  ...report,
  warnings: [...report.warnings, ...warnings],
});
