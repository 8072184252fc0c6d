import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runGh } from '../checkout/git/gh.ts';
import { pluginProject } from '../plugins/project.fixture.ts';

/** An entry as gh 2.102 prints it. */
const pull = (number: number, state: string, changed: object = {}): object => ({
  headRefName: 'feature',
  isCrossRepository: false,
  number,
  state,
  url: `https://github.com/Acme/shop/pull/${number}`,
  ...changed,
});

/** A clone on the branch `feature`, with a stand-in for `gh`. */
async function onBranch() {
  const project = await pluginProject();
  project.git('remote', 'add', 'origin', join(project.home, 'acme/shop.git'));
  project.git('switch', '--quiet', '--create', 'feature');
  const [bin, asked] = [join(project.home, 'bin'), join(project.home, 'asked')];
  mkdirSync(bin);
  function ghDoes(script: string): void {
    // The real one colors its JSON when either variable is set.
    const prelude = `: > ${asked}; [ -z "$CLICOLOR_FORCE$GH_FORCE_TTY" ] || printf '\\033[1m'`;
    writeFileSync(join(bin, 'gh'), `#!/bin/sh\n${prelude}\n${script}\n`);
    chmodSync(join(bin, 'gh'), 0o755);
  }
  const path = { PATH: [bin, '/bin'].join(delimiter), CLICOLOR_FORCE: '1' };
  return {
    ...project,
    path,
    ghDoes,
    ghLists: (...pulls: readonly object[]): void => ghDoes(`echo '${JSON.stringify(pulls)}'`),
    wasAsked: (): boolean => existsSync(asked),
    scopeOf: async (line: string, variables: object = {}): Promise<unknown> => {
      const { report, document } = await project.run(line, { ...path, ...variables });
      return report?.scope ?? document['scope'];
    },
  };
}

const withoutPlugins = { LOCKKEEPER_PLUGINS: '' };

describe('a local command that names no scope', () => {
  it('takes only an open pull request of this branch and repository', async () => {
    const { ghLists, scopeOf } = await onBranch();
    const others = [
      pull(9, 'OPEN', { isCrossRepository: true }),
      pull(8, 'OPEN', { url: 'https://github.com/upstream/shop/pull/8' }),
      pull(6, 'OPEN', { headRefName: 'other' }),
      pull(4, 'MERGED'),
    ];
    ghLists(...others);
    expect(await scopeOf('show', withoutPlugins)).toBe('branch-feature');
    ghLists(...others, pull(7, 'OPEN'));
    expect(await scopeOf('show', withoutPlugins)).toBe('pr-7');
  });

  it('silently uses the branch if gh is signed out, fails, prints something else or is absent', async () => {
    const { ghDoes, scopeOf, messages, home } = await onBranch();
    for (const script of ['echo "gh auth login" >&2; exit 4', 'exit 1', 'echo 7', 'read answer']) {
      ghDoes(script);
      expect(await scopeOf('show', withoutPlugins)).toBe('branch-feature');
    }
    expect(await scopeOf('show', { ...withoutPlugins, PATH: home })).toBe('branch-feature');
    expect(messages).toEqual([]);
  });

  it('gives up on a gh that hangs', async () => {
    const { ghDoes, path } = await onBranch();
    ghDoes("trap '' TERM; while :; do :; done");

    expect(await runGh([], { environment: path, timeout: 20 })).toBeUndefined();
  });

  it('is the only kind that asks gh', async () => {
    const { ghLists, run, path, git, wasAsked } = await onBranch();
    ghLists(pull(7, 'OPEN'));
    for (const flags of ['--pr 3', '--pr false', '--branch feature'])
      await run(`show ${flags}`, { ...path, ...withoutPlugins });
    for (const variables of [{ LOCKKEEPER_CTX_PR: '' }, { LOCKKEEPER_CTX_BRANCH: 'feature' }, { CI: 'true' }])
      await run('show', { ...path, ...withoutPlugins, ...variables });
    git('switch', '--quiet', 'main');
    await run('show', { ...path, ...withoutPlugins });

    expect(wasAsked()).toBe(false);
  });

  it('follows the resources from the branch to its pull request, and after that has closed', async () => {
    const { ghLists, ghDoes, scopeOf, notes, messages } = await onBranch();
    ghLists();
    expect(await scopeOf('apply')).toBe('branch-feature');

    ghLists(pull(7, 'OPEN'));
    expect([await scopeOf('show'), await scopeOf('apply'), await scopeOf('show')]).toEqual([
      'branch-feature',
      'pr-7',
      'pr-7',
    ]);
    expect(notes.size).toBe(1);

    ghDoes('exit 4');
    expect([await scopeOf('destroy'), notes.size]).toEqual(['branch-feature', 1]);
    expect(messages.at(-1)).toContain('`lockkeeper destroy --pr 7`');

    ghLists(pull(7, 'MERGED'));
    expect([await scopeOf('destroy'), notes.size]).toEqual(['pr-7', 0]);
  });
});
