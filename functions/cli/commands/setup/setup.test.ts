import { expect, it, vi } from 'vitest';
import { withAccount } from '../../setup/run-setup.ts';
import { testSession } from '../../setup/session/session.fixture.ts';
import { setupCommand } from './setup.ts';

vi.mock('../../setup/run-setup.ts', () => ({ runSetup: vi.fn(), withAccount: vi.fn() }));

it.each([true, false])('refuses --remove with a flag that names only the console (%s)', async (hasConsole) => {
  const session = testSession({ remove: true, yes: true, console: hasConsole });
  await expect(setupCommand(session.input, session)).rejects.toMatchObject({
    code: 'USAGE',
    problem: { next: [{ verb: 'setup', flags: { 'no-console': true } }] },
  });
  expect(withAccount).not.toHaveBeenCalled();
});
