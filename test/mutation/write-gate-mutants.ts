import { replace, setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

const mutant = (name: string, test: number, edit: GateMutant['edits'][number]): GateMutant => ({
  name,
  edits: [edit],
  breaks: 'P7',
  test: `SEC-${test}`,
});

/** Removed safeguards of the write gate and of the holds that it sets. */
export const writeGateMutants: readonly GateMutant[] = [
  mutant('a rejection sets no hold', 600, skip('gate.hold-rejected')),
  mutant('a rule allows a refused value again', 602, setValue('gate.refused-values', '[]')),
  mutant('an author’s approval lifts a hold', 603, replace('gate.lift-without-authors', 'await $_', '[]')),
  mutant('an approval outlives a later hold', 605, skip('gate.held-since-request')),
  mutant('an unprotected environment ignores a late hold', 606, skip('gate.unprotected-hold')),
  mutant('a failed check sets no hold', 607, skip('gate.hold-failed-check')),
  mutant('evidence forgets a hotfix', 608, replace('gate.concerns-travel', '$target ?? $_', '[]')),
  mutant('a rule allows a commit that was never the tip', 609, setValue('gate.was-tip', 'true')),
  mutant('a commit’s own rule allows it', 610, setCondition('gate.released-rules', 'true')),
  mutant('an inner commit brings its rule into force', 611, setValue('gate.vouched-baseline', '() => false')),
  mutant('a force push leaves a chosen commit waiting', 612, setValue('gate.on-branch', "({ is: 'apply' })")),
  mutant('a hotfix ignores earlier authors', 613, setValue('hotfix.earlier-authors', '[]')),
  mutant('an approval carries through a hold', 614, setValue('gate.no-carry', 'true')),
  mutant(
    'a check that fails after the approval stops nothing',
    680,
    replace('gate.checks', 'await $_($_, $run)', '$run'),
  ),
];
