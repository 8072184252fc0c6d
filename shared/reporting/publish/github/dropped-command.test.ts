import { expect, test } from 'vitest';
import { createHarness, mona, scopeOf } from '../../../../test/support/harness/harness.ts';
import { grantLease } from '../../../store/lease/lease.ts';

const lines = [{ id: 'db', things: { db: '1' } }];

test.each([
  ['recreate', true],
  ['reconcile', true],
  ['recreate', false],
] as const)('a waiting %s is answered if a push overtakes it: %s', async (verb, isOvertaken) => {
  const harness = createHarness();
  harness.code.people.set('mona', 'write');
  await harness.release(7, 'one', lines);
  await grantLease(harness.world(), scopeOf(7), 'a long run');
  harness.code.written.set(3, { login: 'mona', body: `/lockkeeper ${verb} db` });
  const comment = { pullRequest: 7, id: 3, lineCommand: { verb, line: 'db' } };
  await harness.happens({ format: 3, event: 'issue_comment', action: 'created', ...mona, comment });
  for (let next = harness.queues.take(); next; next = harness.queues.take()) await harness.deliver(next);
  await (isOvertaken ? harness.release(7, 'two', lines) : harness.quiet());
  const answers = [...harness.code.comments.values()].filter((text) => text.includes('was not accepted'));
  expect(answers).toEqual(
    isOvertaken ? [expect.stringContaining(`comment \`/lockkeeper ${verb} db --plan release.plan.yaml\` again`)] : [],
  );
});
