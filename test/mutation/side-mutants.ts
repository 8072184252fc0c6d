import { setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** The two sides of a store with roles (P16). */
export const sideMutants: readonly GateMutant[] = [
  {
    name: 'a preview does not see production’s claim',
    edits: [setCondition('sides.production-owns', 'true')],
    test: 'SEC-412',
  },
  {
    name: 'a preview does not look for production after claiming',
    edits: [setValue('sides.read-after-claim', '{ applied: true }')],
    test: 'MUT-412',
  },
  { name: 'production does not wait for a preview’s delete', edits: [skip('sides.wait-for-preview')], test: 'MUT-413' },
  {
    name: 'production waits as long as a preview’s mark says',
    edits: [setCondition('sides.wait-for-preview', 'true')],
    test: 'SEC-414',
  },
  {
    name: 'a preview ignores production’s parent lock',
    edits: [setCondition('sides.parent-lock', 'true')],
    test: 'MUT-414',
  },
  {
    name: 'production ignores a preview’s parent lock',
    edits: [setCondition('sides.parent-lock-limit', 'true')],
    test: 'MUT-414',
  },
  {
    name: 'production waits as long as a preview’s lock says',
    edits: [skip('sides.parent-lock-limit')],
    test: 'SEC-415',
  },
  {
    name: 'the preview role runs a protected environment',
    edits: [setCondition('sides.refuse-preview-role', 'true')],
    test: 'SEC-416',
  },
  {
    name: 'a newly protected environment starts with an empty ledger',
    edits: [setValue('sides.newly-protected', 'undefined')],
    test: 'MUT-415',
  },
];
