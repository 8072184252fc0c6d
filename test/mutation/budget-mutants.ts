import { type Edit, insertBefore, setValue } from './edits.ts';

/** A cost or speed regression that a benchmark budget must catch. */
export interface BudgetMutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** The benchmark part that measures it. */
  readonly part: string;
  /** The measured values and budgets that the failure must report. */
  readonly expected: RegExp;
}

const detours = 6;
const detourStates = Array.from(
  { length: detours },
  (_, index) => `Detour${index}: { Type: 'Pass', Next: '${index + 1 < detours ? `Detour${index + 1}` : 'Enter'}' },`,
).join(' ');

export const budgetMutants: readonly BudgetMutant[] = [
  {
    name: 'each line makes an extra write',
    edits: [setValue('line.close-work', '$$, $$')],
    part: 'writes',
    expected: / 5\.00\b.*≤ 4\n.* 7\.00\b.*≤ 6\n.* 10\.00\b.*≤ 9/,
  },
  {
    name: 'a ready line waits a second',
    edits: [insertBefore('line.queue', '$3 ||= 1;')],
    part: 'time',
    expected: /\bK 60\b.*≥ 85 %/,
  },
  {
    name: 'the state machine has extra states',
    edits: [setValue('state-machine.start', "'Detour0'"), insertBefore('state-machine.done', detourStates)],
    part: 'transitions',
    expected: / 12\b.*≤ 10/,
  },
];
