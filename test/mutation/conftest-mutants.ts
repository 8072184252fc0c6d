import { replace, setCondition, setValue } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

export const conftestMutants: readonly GateMutant[] = [
  {
    name: 'a Conftest denial leaves the verdict as it was',
    edits: [setValue('conftest.verdict', '$0.verdict')],
    breaks: 'I7',
    test: 'MUT-355',
  },
  {
    name: 'a plan passes when Conftest fails',
    edits: [setValue('conftest.failure', 'undefined')],
    breaks: 'I7',
    test: 'MUT-356',
  },
  {
    name: 'a plan passes when the Conftest job is lost',
    edits: [replace('conftest.lost-job', '[$_]', '[]')],
    breaks: 'I7',
    test: 'MUT-356',
  },
  {
    name: 'Rego policies come from the commit under review',
    edits: [replace('conftest.default-branch', '$_($_, $_, $target)', '$1.run.commit')],
    test: 'MUT-357',
  },
  {
    name: 'findings outlive a change of the Rego policies',
    edits: [setCondition('conftest.current-policies', '$3')],
    breaks: 'P7',
    test: 'MUT-358',
  },
];
