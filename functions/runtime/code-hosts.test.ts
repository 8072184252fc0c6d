import { afterEach, expect, test, vi } from 'vitest';
import { githubCodeHost } from '../../shared/platform/github/code-host.ts';
import { readSecret } from '../../shared/platform/secrets/secrets-manager.ts';
import { createCodeHost } from './code-hosts.ts';

vi.mock('../../shared/platform/secrets/secrets-manager.ts', () => ({ readSecret: vi.fn() }));
vi.mock('../../shared/platform/github/code-host.ts', () => ({
  GITHUB_API_URL: '',
  githubCodeHost: vi.fn(() => ({ repository: async () => undefined })),
}));
afterEach(() => vi.useRealTimers());

test('a rotated GitHub App key is used after five minutes, and an unchanged one keeps its connection', async () => {
  vi.useFakeTimers();
  const keysAfter = async (minutes: number, privateKey: string): Promise<unknown[]> => {
    vi.advanceTimersByTime(minutes * 60_000);
    vi.mocked(readSecret).mockResolvedValue(JSON.stringify({ appId: '1', privateKey }));
    await createCodeHost({ AWS_REGION: 'eu-central-1', GITHUB_APP_SECRET_ID: 'app' }).repository({
      id: '1',
      defaultBranch: 'main',
      owner: 'acme',
      name: 'storefront',
    });
    return vi.mocked(githubCodeHost).mock.calls.map(([{ credentials }]) => credentials);
  };
  expect(await keysAfter(0, 'old')).toHaveLength(1);
  expect(await keysAfter(5, 'old')).toHaveLength(1);
  expect(await keysAfter(4, 'new')).toHaveLength(1);
  expect(await keysAfter(1, 'new')).toMatchObject([{ privateKey: 'old' }, { privateKey: 'new' }]);
});

test('the GitHub client learns the function’s memory from Lambda', async () => {
  vi.mocked(readSecret).mockResolvedValue(JSON.stringify({ appId: '1', privateKey: 'key' }));
  const environment = {
    AWS_REGION: 'eu-north-1',
    GITHUB_APP_SECRET_ID: 'small',
    AWS_LAMBDA_FUNCTION_MEMORY_SIZE: '512',
  };
  await createCodeHost(environment).repository({ id: '1', defaultBranch: 'main', owner: 'acme', name: 'storefront' });
  expect(vi.mocked(githubCodeHost).mock.lastCall).toMatchObject([{ memory: 512 }]);
});
