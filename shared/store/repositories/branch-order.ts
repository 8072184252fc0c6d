import { modeTraits } from '../../model/run/mode.ts';
import type { RunOptions } from '../../model/run/purpose/purpose.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Ports } from '../../runtime/ports.ts';

/** Whether promotion or a hotfix chose the run's commit, which then stays current when the branch moves on (P6). */
export const mayTrailTip = ({ request, settings, approval }: Run): boolean =>
  request.options.promoted === true ||
  settings.promotion !== undefined ||
  approval.hotfixes?.some(({ skips }) => skips.includes('order')) === true;

/** Lets a repeated release keep its place. The gate still refuses it once a newer one was admitted. */
export const promotionToRepeat = (run: Run): Pick<RunOptions, 'promoted'> =>
  followsBranch(run) && mayTrailTip(run) ? { promoted: true } : {};

/** The tips of the run's branch that its commit does not contain. Locally, one may not be pushed yet. */
export async function otherTips(ports: Pick<Ports, 'codeHost' | 'mode'>, run: Run): Promise<string[]> {
  const { codeHost, mode } = ports;
  const shared = run.scope === mainScope ? await codeHost.defaultTip(run.repository) : undefined;
  const own = modeTraits[mode].readsCheckout ? await codeHost.branchTip(run.repository, run.branch) : undefined;
  const found: string[] = [];
  for (const tip of new Set([shared, own]))
    if (tip !== undefined && !(await isOnBranch(ports, run, tip, run.commit))) found.push(tip);
  return found;
}

/** Whether `commit` is `tip` or one of its ancestors. After a force push, it may be neither. */
export const isOnBranch = async (
  { codeHost }: Pick<Ports, 'codeHost'>,
  { repository }: Pick<Run, 'repository'>,
  commit: string,
  tip: string,
): Promise<boolean> => commit === tip || (await codeHost.ancestry(repository, commit, tip)) === 'behind';
