import { dropCondition, type Edit, insertBefore, setCondition, skip } from './edits.ts';

/** A removed safeguard that the end-to-end demo must catch. */
export interface DemoMutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** The rules or invariants that it violates. */
  readonly breaks: string;
  /** The demo step that must fail, as passed to `--chapter`. */
  readonly chapter: string;
  /** The error code or invariant id that the failure must contain. */
  readonly code: string;
}

export const demoMutants: readonly DemoMutant[] = [
  {
    name: 'resources are not claimed',
    edits: [insertBefore('claim.take', 'return { ours: true, writeId: $0.ids.fresh() };'), skip('use.read-again')],
    breaks: 'P4, I5',
    chapter: 'neighbour',
    code: 'OWNED_BY_OTHER_SCOPE',
  },
  {
    name: 'ledger writes ignore the fence',
    edits: [dropCondition('ledger.write-condition', 'fence')],
    breaks: 'P4, I9',
    chapter: 'takeover',
    code: '(I9)',
  },
  {
    name: 'drift is overwritten',
    edits: [setCondition('drift.needs-reconcile', 'true')],
    breaks: 'only a reconcile overwrites drift',
    chapter: 'console',
    code: 'DRIFT_CHANGED',
  },
  {
    name: 'adopted resources are destroyed',
    edits: [skip('undo.keep-adopted')],
    breaks: 'I5',
    chapter: 'closing',
    code: '(I5)',
  },
];
