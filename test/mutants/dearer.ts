import { type Edit, insertBefore, setValue } from './edits.ts';

/** The product made dearer or slower in one place, and the budget that has to notice. */
export interface Dearer {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** Part of the bench that measures it. */
  readonly part: string;
  /** What the bench says. */
  readonly says: RegExp;
}

const detours = 6;
const detourStates = Array.from(
  { length: detours },
  (_, index) => `Detour${index}: { Type: 'Pass', Next: '${index + 1 < detours ? `Detour${index + 1}` : 'Enter'}' },`,
).join(' ');

export const dearer: readonly Dearer[] = [
  {
    name: 'a write more for every line',
    edits: [setValue('line.close-work', '$$, $$')],
    part: 'writes',
    says: /writes per line: plan: 5\.00, budget ≤ 4\n.*writes per line: unchanged: 7\.00, budget ≤ 6\n.*writes per line: create: 10\.00, budget ≤ 9/,
  },
  {
    name: 'a ready line waits a second',
    edits: [insertBefore('line.queue', '$3 ||= 1;')],
    part: 'time',
    says: /time of the bound, N 60, L 100 ms, C 50, K 60: \d+ %, budget ≥ 85 %/,
  },
  {
    name: 'the state machine takes detours',
    edits: [setValue('state-machine.start', "'Detour0'"), insertBefore('state-machine.done', detourStates)],
    part: 'transitions',
    says: /transitions per question: gated run of 100 lines: 12, budget ≤ 10/,
  },
];
