import { LockkeeperError } from '../../errors/error.ts';
import { listed, quoted } from '../../errors/quoted.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Run, RunOptions } from '../../model/run/run.ts';
import { selectForRemoval } from '../../workflows/release/prepare-removal.ts';
import { listedPlan } from './stored-plans.ts';

/** The options that turn a prune into a `forget` or `move`. Empty for other commands. @throws LockkeeperError PLAN_MISSING */
export function handoverOptions(
  { plans }: Policy,
  verb: string,
  { to = '', as }: { readonly to?: string | undefined; readonly as?: string | undefined },
): Pick<RunOptions, 'forget' | 'moveTo'> {
  if (verb !== 'move') return verb === 'forget' ? { forget: true } : {};
  const plan = listedPlan(plans, to);
  if (plan) return { moveTo: { plan, ...(as === undefined ? {} : { line: as }) } };
  throw new LockkeeperError({
    code: 'PLAN_MISSING',
    message: `lockkeeper.yaml on the default branch has no plan ${quoted(to)}. It lists ${listed(plans.map(({ name }) => name))}.`,
    hint: 'Pass a listed plan to --to, or add the file to `plans` first.',
  });
}

/** The lines for which a removal's author needs permission. A `forget` or `move` affects resources that are not orphans too. */
export function affectedLines(run: Pick<Run, 'intent' | 'options'>, ledger: readonly LedgerLine[]): LedgerLine[] {
  const { forget, moveTo, only } = run.options;
  if (!forget && !moveTo) return selectForRemoval(run, ledger);
  return ledger.filter(({ line, entries }) => entries.length > 0 && (only === undefined || line === only));
}
