import { dropCondition, type Edit, insertBefore, setCondition, skip } from './edits.ts';
/**
 * The product with one of its safeguards taken out. Each edit replaces a text that stands exactly once in its file; the loader
 * beside this list makes it while the file is loaded, so the product has no switch for any of it.
 */
export interface Mutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** Rule of the protocol or invariant that it breaks. */
  readonly breaks: string;
  /** Chapter of the story that cannot end as it should. */
  readonly chapter: string;
  /** What the story says about it. */
  readonly says: RegExp;
}

const fenceUnchecked: Edit = dropCondition('ledger.write-condition', 'fence');

export const mutants: readonly Mutant[] = [
  {
    name: 'claim off',
    edits: [insertBefore('claim.take', 'return { ours: true, writeId: $0.ids.fresh() };')],
    breaks: 'P4, claims; I5',
    chapter: 'neighbour',
    says: /OWNED_BY_OTHER_SCOPE/,
  },
  { name: 'fence not looked at', edits: [fenceUnchecked], breaks: 'P4, the fence of a ledger write; I9', chapter: 'takeover', says: /late write/ },
  {
    name: 'drift is overwritten',
    edits: [setCondition('drift.needs-reconcile', 'true')],
    breaks: 'R0.10, a console edit is never overwritten in silence',
    chapter: 'console',
    says: /DRIFT_CHANGED/,
  },
  {
    name: 'adopted is destroyed',
    edits: [skip('undo.keep-adopted')],
    breaks: 'R1.69, an adopted resource is never deleted; I5',
    chapter: 'closing',
    says: /adopted|was there before/,
  },
];
