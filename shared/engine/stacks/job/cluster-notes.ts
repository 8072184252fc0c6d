import { hasWrites } from '../../../iac/values/compare-changes.ts';
import type { KeptObject, TakenObject } from '../../../model/iac/cluster-work.ts';
import type { StackPlan } from '../../../model/iac/tool-work.ts';
import { clusterNotes, notSavedNote } from '../../../model/run/report.ts';
import { foreignText } from '../../../text/quoted.ts';
import { listAddresses, mostAddresses } from './problem.ts';

/** What a plan says besides its changes: which of them the server did not check, the hooks, what only the state gets, and what stays. */
export function planNotes(plan: Partial<StackPlan> & Pick<StackPlan, 'changes'>): Record<string, string> {
  const { changes, unvalidated: why, hooks = [], notRun = [], kept = [], taken = [], stateOnly = [] } = plan;
  const unchecked = changes.filter(({ unvalidated }) => unvalidated).map(({ address }) => address);
  const isAll = unchecked.length > mostRepeated && unchecked.length === changes.length;
  const reason = why === undefined ? '' : ` (${foreignText(why)})`;
  const named = hooks.map(
    ({ address, events, change }) => `${address} (${events.join(', ') || 'not run'}${change ? `; ${change}` : ''})`,
  );
  return {
    ...(unchecked.length > 0 && {
      [clusterNotes.unvalidated]: `${isAll ? 'every change' : listAddresses(unchecked)}${reason}`,
    }),
    ...(changes.length > 0 && named.length > 0 && { [clusterNotes.hooks]: listAddresses(named) }),
    ...(changes.length > 0 &&
      notRun.length > 0 && {
        [clusterNotes.hooks]: `a rollback runs no hook or Job, and skips ${listAddresses(notRun)}`,
      }),
    ...(stateOnly.length > 0 && {
      [hasWrites(changes) ? 'also saved' : notSavedNote]: listAddresses(stateOnly),
    }),
    ...(taken.length > 0 && { [clusterNotes.taken]: takenText(taken) }),
    ...(kept.length > 0 && { [clusterNotes.kept]: keptTexts(kept).join(', ') }),
  };
}

const mostRepeated = 5;

const withRemoved = ({ address, removed }: TakenObject): string =>
  removed.length === 0
    ? address
    : `${address} (removes ${removed.length > mostRepeated ? `${removed.length} of the listed fields` : removed.join(', ')})`;

const takenText = (taken: readonly TakenObject[]): string =>
  [...Map.groupBy(taken, ({ from }) => from)]
    .slice(0, mostAddresses)
    .map(([from, all]) => `${listAddresses(all.map(withRemoved))} from ${foreignText(from)}`)
    .join('; ');

export function keptTexts(kept: readonly KeptObject[] = []): string[] {
  const named = kept.slice(0, mostAddresses).map(({ address, reason }) => foreignText(`${address} (${reason})`));
  return kept.length > mostAddresses ? [...named, `${kept.length - mostAddresses} more objects`] : named;
}
