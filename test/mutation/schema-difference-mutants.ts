import { replace, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** Removed safeguards against a job's schema difference. */
export const schemaDifferenceMutants: readonly GateMutant[] = [
  {
    name: 'a difference may hold text that no state can store',
    edits: [replace('difference.text', '$_ && $target', 'true')],
    test: 'SEC-1114',
  },
  {
    name: 'the worker trusts the job to mask a difference',
    edits: [replace('difference.mask', '$_.changes.map($target)', '(change) => change')],
    test: 'SEC-1115',
  },
  { name: 'a difference ignores the job that crashed', edits: [skip('difference.after-crash')], test: 'SEC-1116' },
];
