import { expect, it, onTestFinished } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { jobToken, startJobApi } from '../../../test/support/ci/github-job-api.ts';
import type { Context } from '../model/context.ts';
import { checkOutPullRequest } from './pull-request-head.ts';
import type { TypedCommand } from './typed-command.ts';

it('allows only a removal for a pull request that the host no longer has', async () => {
  const api = await startJobApi();
  onTestFinished(api.close);
  const environment: Context['environment'] = { ...api.variables, GITHUB_TOKEN: jobToken };
  const context = { environment, redactor: createRedactor() } as Context;
  const select = (command: string) => checkOutPullRequest(99, { invocation: { command } } as TypedCommand, context);

  for (const command of ['destroy', 'forget']) expect(await select(command)).toEqual({ pr: 99 });
  await expect(select('apply')).rejects.toMatchObject({
    problem: { code: 'CODE_HOST', next: [{ verb: 'destroy', scope: { pullRequest: 99 } }] },
  });
});
