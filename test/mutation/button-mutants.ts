import { replace, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** Removed safeguards of the console's buttons. */
export const buttonMutants: readonly GateMutant[] = [
  { name: 'a button ignores approval_channels', edits: [skip('button.channel')], test: 'SEC-1085' },
  {
    name: 'anybody may retry or cancel in the console',
    edits: [replace('button.role', 'authorizeRunAction($_)', 'undefined')],
    test: 'SEC-1086',
  },
  { name: 'an old page retries a replaced run', edits: [skip('button.replaced')], test: 'SEC-1087' },
  { name: 'an old scan repairs a later edit', edits: [skip('button.as-scanned')], test: 'SEC-1095' },
];
