import { replace, setCondition, setValue } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** Removed safeguards of the rehearsal of migrations. */
export const rehearsalMutants: readonly GateMutant[] = [
  {
    name: 'a rehearsal needs no opt-in',
    edits: [setValue('rehearsal.opt-in', 'true')],
    breaks: 'P20',
    test: 'SEC-1143',
  },
  {
    name: 'unmerged code is rehearsed',
    edits: [setCondition('rehearsal.merged', 'false')],
    breaks: 'P20',
    test: 'SEC-1144',
  },
  {
    name: 'an edited plan is rehearsed',
    edits: [setCondition('rehearsal.committed-plan', 'false')],
    breaks: 'P20',
    test: 'SEC-1145',
  },
  {
    name: 'uncommitted files are rehearsed',
    edits: [replace('rehearsal.committed-files', '$target ? $_ : $_', 'true')],
    breaks: 'P20',
    test: 'MUT-1145',
  },
  {
    name: 'a rehearsal ignores the policy’s providers',
    edits: [replace('rehearsal.policy', '$_ === 0', 'true')],
    test: 'SEC-1146',
  },
  {
    name: 'a rehearsal gets other secrets',
    edits: [replace('rehearsal.withhold', '$target ? $_ : $_', 'false')],
    test: 'MUT-1140',
  },
  {
    name: 'a rehearsal gets the role',
    edits: [replace('rehearsal.no-role', 'undefined', '$0.line.spec.settings.role')],
    test: 'SEC-1140',
  },
  {
    name: 'a rehearsal fills the cache of applies',
    edits: [replace('rehearsal.cache-key', "'rehearsal'", "'apply'")],
    test: 'SEC-1141',
  },
  {
    name: 'a rehearsal ignores another database',
    edits: [replace('rehearsal.other-database', '$_.isPostgres', 'false')],
    test: 'MUT-1141',
  },
  {
    name: 'a failed rehearsal lets the other lines ask',
    edits: [setCondition('rehearsal.ends-run', 'false')],
    test: 'MUT-1142',
  },
  {
    name: 'a rehearsal leaves its copy',
    edits: [setValue('rehearsal.remove-copy', '[]')],
    breaks: 'P20',
    test: 'MUT-1143',
  },
  {
    name: 'a rehearsal takes no claim',
    edits: [setValue('rehearsal.claim', '{ claimed: $0.line }')],
    breaks: 'P20',
    test: 'MUT-1144',
  },
];
