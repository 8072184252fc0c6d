import { type Edit, replace, setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

const mutant = (name: string, test: number, ...edits: Edit[]): GateMutant => ({
  name: `promotion: ${name}`,
  edits,
  breaks: 'P14',
  test: `MUT-${test}`,
});

export const promotionMutants: readonly GateMutant[] = [
  mutant('no evidence is asked for', 335, setValue('promotion.gate', "({ status: 'passed' })")),
  mutant('a soak ends early', 335, replace('promotion.soak-time', '$target < $_', 'Infinity')),
  mutant('evidence counts for any commit', 336, setValue('promotion.commit', '$3.soaked.at(-1)')),
  mutant('a partial apply starts a soak', 337, replace('promotion.whole-apply', '$_ || $target', 'false')),
  mutant('a failed apply starts a soak', 338, skip('promotion.failed-apply')),
  mutant('the approval check skips the gate', 339, setValue('approval.promotion', '$1')),
  mutant('a shorter soak counts', 339, replace('promotion.current-policy', '$_ && $target', 'true')),
  mutant('any commit counts as released already', 340, skip('promotion.released-here')),
  mutant('a failed check is ignored', 341, skip('promotion.failed-check')),
  mutant('a verification runs on another commit', 3351, skip('promotion.verify-candidate')),
  mutant('a partial apply leaves the soak running', 3352, setValue('promotion.other-write', 'true')),
  mutant('a write without a receipt goes unnoticed', 3353, skip('promotion.unchanged')),
  mutant('a verification applies what it depends on', 3354, setValue('promotion.verify-only', 'false')),
  mutant('the candidate is not held', 3355, setCondition('promotion.hold', 'true')),
  mutant('a request is replaced at once', 3356, skip('promotion.turn')),
  mutant('an older soaked commit is current', 3357, skip('promotion.newest')),
  mutant('a force push withdraws nothing', 3358, setCondition('promotion.on-branch', 'true')),
  mutant('model: no evidence is asked for', 3360, setValue('promotion.gate', "({ status: 'passed' })")),
  mutant('model: a failed check is ignored', 3361, skip('promotion.failed-check')),
  mutant('an older commit overwrites a hotfix', 3359, setCondition('promotion.never-back', 'true')),
];
