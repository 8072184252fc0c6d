import { replace, setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** `lockkeeper state copy` (P17). */
export const moveMutants: readonly GateMutant[] = [
  {
    name: 'a run ignores the mark of a move',
    edits: [replace('move.refuse-run', '$_($_, $_)', 'undefined')],
    test: 'MUT-422',
  },
  { name: 'a copy opens the target while the source can abort', edits: [skip('move.source-first')], test: 'SEC-423' },
  { name: 'an installation ignores `state`', edits: [setCondition('move.state-elsewhere', 'true')], test: 'MUT-860' },
  { name: 'a copy repairs a broken chain', edits: [setValue('move.keep-broken-link', 'true')], test: 'SEC-424' },
  {
    name: 'a copy takes a scope that a preview forged',
    edits: [setValue('move.forged-scope', '() => false')],
    test: 'SEC-425',
  },
  { name: 'a copy takes a run’s approval', edits: [setValue('move.drop-approvals', '$1.approval')], test: 'SEC-426' },
  {
    name: 'previews get production’s sealing key',
    edits: [setValue('move.withhold-sealing-key', '() => false')],
    test: 'SEC-427',
  },
  { name: 'an older version writes to a moved folder', edits: [skip('move.older-versions')], test: 'SEC-428' },
  { name: 'a copy ignores open runs', edits: [setValue('move.open-runs', '[]')], test: 'MUT-423' },
  {
    name: 'a copy takes another repository’s resource',
    edits: [setCondition('move.claim-conflict', 'false')],
    test: 'MUT-424',
  },
];
