import { expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { createStackHarness, stackLine, stacksPolicy } from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { readPolicy } from '../../policy/read/read.ts';

const role = 'arn:aws:iam::111122223333:role/lockkeeper-stack-write';
const roles = {
  assume: async () => ({
    AWS_ACCESS_KEY_ID: 'an-id',
    AWS_SECRET_ACCESS_KEY: 'a-secret',
    AWS_SESSION_TOKEN: 'a-session',
  }),
};

test.each([
  [{ apply_role: role }, 50, false],
  [{ apply_role: role, time_limit: '7h' }, 50, true],
  [{ apply_role: role, time_limit: '20m' }, 20, false],
  [{ plan_role: role, time_limit: '2h' }, 120, true],
  [{ time_limit: '7h' }, 420, false],
])('%j is valid, and gives an apply %i minutes', async (stacks, minutes, warns) => {
  const { problems, warnings } = readPolicy(stacksPolicy(stacks), 'lockkeeper.yaml');
  expect([problems, warnings.some(({ message }) => message.includes('50 minutes'))]).toEqual([[], warns]);

  const self = createStackHarness({ roles });
  putPolicy(self.harness, stacksPolicy(stacks));
  self.instead = () => ({ format: 1, toolOutput: '', ...toolFailed('timed-out') });
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);

  expect(self.harness.runner.began[0]?.work.timeoutMs).toBe(minutes * 60_000);
  expect((await self.harness.report(run.id)).lines[0]?.problem?.message).toContain(
    minutes === 50 ? 'credentials expire' : 'Raise `stacks.time_limit`',
  );
});
