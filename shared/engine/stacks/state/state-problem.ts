/** Refusals that concern a stack's state, each with a way forward. */

import { advised, type Step } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import { repeatStep, stepScope } from '../../../model/run/advice/run-steps.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import { type StateHolder, withoutPlan } from '../../../store/lease/state-index.ts';
import { ownerText } from '../../inspect/ownership/ownership-conflict.ts';
import type { StateChange } from './compare-states.ts';

/** @param entry the one to forget. For an orphan, the step spares the stack that its line has now. */
export const forgetStep = (line: string, run: Run, entry?: Pick<StackEntry, 'orphan'>): Step => ({
  verb: 'forget',
  line,
  scope: stepScope(run),
  flags: { orphans: entry?.orphan },
});

export type RefusedChange = Exclude<StateChange, 'same' | 'unrelated'>;

const findings: Readonly<Record<RefusedChange, readonly [finding: string, remedy: string, when?: string]>> = {
  emptied: [
    'is empty, but it had resources when Lockkeeper last applied it',
    'restore the state',
    'If they still exist',
  ],
  missing: [
    'is empty, and is not the one that Lockkeeper last applied',
    'correct the backend, workspace or stack name, or copy the state there',
  ],
  outdated: [
    'is an older copy of the one that Lockkeeper last applied',
    'copy the current state there, or correct the backend',
  ],
  elsewhere: ['is in another cluster than the one that Lockkeeper last applied it to', 'correct the kubeconfig'],
  different: [
    'has other resources than the one that Lockkeeper last applied',
    'correct the backend, workspace or stack name, or restore the state',
  ],
};

/** @param line the line that holds the entry. */
export function stateChanged(
  run: Run,
  line: string,
  label: string,
  change: RefusedChange,
  entry?: StackEntry,
): Problem {
  const [finding, first, when] = findings[change];
  return {
    code: 'STATE_CHANGED',
    message: `The state of ${label} ${finding}. Nothing was changed.`,
    ...advised(
      { ...repeatStep(run), when, first },
      { ...forgetStep(line, run, entry), to: 'stop managing the earlier resources instead' },
    ),
    details: { change },
  };
}

/** Refuses to destroy an empty state that no destroy can have left. */
export const stateLost = (run: Run, line: string, entry: StackEntry, change: 'emptied' | 'missing'): Problem => ({
  code: 'STATE_CHANGED',
  message: `The state of ${entry.label} ${change === 'missing' ? 'is gone' : 'was replaced by an empty copy'}, so its resources may remain. Nothing was destroyed.`,
  ...advised(
    { verb: 'retry', run: run.id, first: 'restore the state' },
    {
      ...forgetStep(line, run, entry),
      when: 'If you cannot, or if you destroyed the stack yourself',
      first: 'delete any resources that remain',
    },
  ),
  details: { change },
});

export function stateShared(run: Run, label: string, { scope, line, entry }: StateHolder): Problem {
  const isSameScope = scope === runScope(run);
  const other = isSameScope ? `line ${line} (${entry.label})` : ownerText({ scope, line });
  const mayHaveMoved = withoutPlan(scope) === withoutPlan(runScope(run));
  const moved = isSameScope
    ? ` If it replaces line ${line}, remove that line.`
    : ' If it moved from that plan, apply that plan without its line first.';
  return {
    code: 'OWNED_BY_OTHER_SCOPE',
    message: `${label} uses the same state as ${other}. Nothing was changed.`,
    hint: `Give this line its own ${entry.record.root.name ? 'namespace or name' : 'backend key or workspace'}.${mayHaveMoved ? moved : ''}`,
    details: { key: entry.key, owner: { scope, line } },
  };
}

/** @param addresses as a list for display. */
export const deletesExisting = (label: string, addresses: string): Problem => ({
  code: 'STATE_CHANGED',
  message: `The first apply of ${label} would delete resources that were in its state before: ${addresses}. Nothing was changed.`,
  ...advised(
    'If the state belongs to another root, correct the backend. Otherwise declare these resources, or remove them with the tool.',
    { verb: 'apply', when: 'After that' },
  ),
  details: { change: 'existing' },
});
