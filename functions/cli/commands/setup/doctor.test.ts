import { expect, it, vi } from 'vitest';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import type { Context } from '../../model/context.ts';
import { doctor, doctorCommand } from './doctor.ts';

it('tells the user of a state folder that it has nothing to check, and what to run instead', async () => {
  const input = { plan: 'release.plan.yaml', sim: false, local: false, stateDir: '.lockkeeper' };

  await expect(doctorCommand(input, { cwd: scratchFolder(), environment: {} } as Context)).rejects.toMatchObject({
    code: 'USAGE',
    problem: { message: expect.stringContaining('nothing to check'), next: [{ verb: 'validate' }, { verb: 'plan' }] },
  });
});

it('explains an unreachable AWS endpoint and a missing region', async () => {
  const credentials = {
    AWS_ACCESS_KEY_ID: 'nobody',
    AWS_SECRET_ACCESS_KEY: 'knows',
    AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
    AWS_MAX_ATTEMPTS: '1',
  };
  const look = (environment: Readonly<Record<string, string>>) => {
    for (const [name, value] of Object.entries({
      AWS_CONFIG_FILE: '/nowhere',
      AWS_REGION: '',
      AWS_DEFAULT_REGION: '',
      ...environment,
    }))
      vi.stubEnv(name, value);
    return doctor({ installation: 'Lockkeeper' }, { environment, redactor: createRedactor(), version: '0.0.0' });
  };
  try {
    await expect(look({ ...credentials, AWS_REGION: 'us-east-1' })).rejects.toMatchObject({
      code: 'AWS_ACCESS',
      message: expect.stringContaining('cannot be reached'),
    });
    await expect(look(credentials)).rejects.toMatchObject({
      code: 'AWS_ACCESS',
      message: 'The AWS region is missing or invalid.',
    });
  } finally {
    vi.unstubAllEnvs();
  }
});
