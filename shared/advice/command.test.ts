import { expect, it } from 'vitest';
import type { Step } from '../errors/advice.ts';
import { commandOf } from './command.ts';
import { commentOf } from './comment.ts';

const topic = {
  environment: 'staging',
  pullRequest: 4,
  plan: 'data/plan.yaml',
  run: '5d41402abc4b2a76',
  line: 'db',
  installation: 'releases',
  takesLineComments: true,
};
const where = '--env staging --pr 4 --plan data/plan.yaml --installation releases';

it.each<[Step, string]>([
  [{ verb: 'forget' }, `resource forget db ${where}`],
  [{ verb: 'move', flags: { to: 'web' } }, `resource move db --to web ${where}`],
  [
    { verb: 'prune', scope: { plan: 'web' } },
    'resource prune db --env staging --pr 4 --plan web --installation releases',
  ],
  [{ verb: 'plan', scope: { branch: 'site' } }, 'plan --branch site --plan data/plan.yaml --installation releases'],
  [{ verb: 'accept' }, `drift accept db --until 7d --reason "why" ${where}`],
  [{ verb: 'apply', flags: { replace: { blank: 'address' } } }, `apply --replace <address> ${where}`],
  [{ verb: 'show-full', digest: '3f2a9c81e4d0aa' }, 'show 3f2a9c81e4d0 --full --installation releases'],
  [{ verb: 'retry' }, 'run retry 5d41402abc4b --installation releases'],
  [{ verb: 'unfreeze' }, 'env unfreeze staging --installation releases'],
  [{ verb: 'doctor' }, 'doctor --installation releases'],
  [{ verb: 'validate' }, 'validate --plan data/plan.yaml'],
  [{ verb: 'help', name: 'retry' }, 'run retry --help'],
])('%j is `%s`', (step, command) => {
  expect(commandOf(step, topic)).toBe(`lockkeeper ${command}`);
});

it('quotes a line id for the shell, and offers no comment for it', () => {
  const step: Step = { verb: 'adopt', line: "kim's db" };
  expect(commandOf(step)).toBe("lockkeeper resource adopt 'kim'\\''s db'");
  expect(commentOf(step, topic)).toBeUndefined();
});

const flags = '--env staging --plan data/plan.yaml';

it.each<[Step, string | undefined]>([
  [{ verb: 'accept' }, `accept db until 7d ${flags} why`],
  [{ verb: 'apply', flags: { recreate: ['a', 'b'] } }, `apply --recreate a --recreate b ${flags}`],
  [{ verb: 'apply' }, `retry ${flags}`],
  [{ verb: 'forget', flags: { orphans: true } }, `forget db --orphans ${flags}`],
  [{ verb: 'undo', flags: { restore: true } }, 'undo 5d41402abc4b --restore'],
  [
    { verb: 'rollback', scope: { environment: 'production' }, flags: { to: 'abc1234' } },
    'rollback --to abc1234 --env production',
  ],
  [{ verb: 'rollback', scope: { environment: 'production' } }, undefined],
  [{ verb: 'prune', scope: { environment: 'production', branch: 'main' } }, undefined],
  [{ verb: 'reconcile-all' }, undefined],
  [{ verb: 'plan' }, undefined],
])('%j is the comment `%s`', (step, comment) => {
  expect(commentOf(step, topic)?.comment).toBe(comment && `/lockkeeper ${comment}`);
});

it('a closed pull request takes no comment that applies, but one that forgets', () => {
  const closed = { ...topic, takesLineComments: false };
  expect(commentOf({ verb: 'prune' }, closed)).toBeUndefined();
  expect(commentOf({ verb: 'forget' }, closed)?.on).toBe(4);
});
