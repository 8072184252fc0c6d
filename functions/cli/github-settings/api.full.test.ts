import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { pinnedGh, startGithubSettings } from '../../../test/support/github-settings.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { scratchFolder, writeFiles } from '../../../test/support/tools/git/repository.ts';
import type { Context } from '../model/context.ts';
import { connectSettings, type SettingsApi } from './api.ts';
import { minimumGh } from './sign-in.ts';

const connect = (environment: Context['environment']): Promise<SettingsApi> =>
  connectSettings(
    { environment, redactor: createRedactor(), signal: new AbortController().signal } as Context,
    'acme/shop',
  );

const refusal = (message: string, hint: string) => ({
  problem: { code: 'USAGE', message, hint: expect.stringContaining(hint) },
});

/** A `gh` that prints this version, and fails any other command. */
function withGh(version: string): Context['environment'] {
  const PATH = scratchFolder();
  writeFiles(PATH, { gh: `#!/bin/sh\n[ "$1" = --version ] && echo 'gh version ${version}'\n` });
  return { PATH };
}

describe('a gh that cannot be used', () => {
  it('is called missing if it is not on the PATH', async () => {
    await expect(connect({ PATH: scratchFolder() })).rejects.toMatchObject(
      refusal('`gh` is not installed, or does not start.', 'Install gh 2.17 or newer'),
    );
  });

  it.each([
    ['2.4.0+dfsg1 (2022-03-23 Ubuntu 2.4.0+dfsg1-2)', '2.4.0'],
    ['2.16.1 (2022-09-27)', '2.16.1'],
    ['1.99.0', '1.99.0'],
  ])('is called too old if it is %s', async (printed, version) => {
    await expect(connect(withGh(printed))).rejects.toMatchObject(
      refusal(`\`gh\` ${version} is too old.`, 'Install gh 2.17 or newer'),
    );
  });

  it.each(['2.17.0', '2.102.0', '3.0.0', 'DEV'])('is called signed out if it is %s', async (printed) => {
    await expect(connect(withGh(printed))).rejects.toMatchObject(
      refusal('`gh` is not signed in to github.com.', 'gh auth login'),
    );
  });

  it('has its minimum version in the install guide', () => {
    const guide = readFileSync(new URL('../../../docs/guides/install.md', import.meta.url), 'utf8');
    expect(guide).toContain(`\`gh\` ${minimumGh} or newer`);
  });
});

describe.runIf(isInstalled(pinnedGh))('the real gh', () => {
  async function start() {
    const github = await startGithubSettings();
    onTestFinished(github.close);
    return github;
  }

  it('is called signed out without a token', async () => {
    const { ghVariables } = await start();
    await expect(connect({ ...ghVariables, GH_TOKEN: undefined, HOME: scratchFolder() })).rejects.toMatchObject(
      refusal('`gh` is not signed in to github.com.', 'gh auth login'),
    );
  });

  it('sets a variable again after a lost answer', async () => {
    const github = await start();
    const api = await connect(github.ghVariables);
    github.fault = () => 'lost';
    await expect(api.setVariable('MODE', 'one')).rejects.toMatchObject({ code: 'CODE_HOST' });
    github.fault = () => undefined;
    await api.setVariable('MODE', 'two');
    expect(github.variables).toEqual({ MODE: 'two' });
    expect(github.writes).toEqual(['POST actions/variables', 'POST actions/variables', 'PATCH actions/variables/MODE']);
  });
});
