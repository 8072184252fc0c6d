import { describe, expect, it } from 'vitest';
import { git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { type GitCall, type GitEnd, outputOf, runGit, runGitSync } from './git-process.ts';

describe.each<[string, (call: GitCall) => GitEnd | Promise<GitEnd>]>([
  ['runGit', runGit],
  ['runGitSync', runGitSync],
])('%s', (_, run) => {
  function repository(): string {
    const folder = scratchFolder();
    git(folder, 'init', '--quiet');
    return folder;
  }

  it('passes input and returns output', async () => {
    expect(outputOf(await run({ folder: repository(), args: ['stripspace'], input: 'a  \n\n\nb' }))).toBe('a\n\nb');
  });

  it('reports the exit code and the first line of the error', async () => {
    const ended = await run({ folder: repository(), args: ['show', 'gone'] });
    expect(ended).toMatchObject({ end: 'exited', status: 128, reason: expect.stringMatching(/^fatal: .*gone.*$/) });
    expect(outputOf(ended)).toBeUndefined();
  });

  it('keeps the start of output that exceeds the limit', async () => {
    const ended = await run({ folder: repository(), args: ['stripspace'], input: 'a\n'.repeat(5000), maxBytes: 100 });
    expect(ended).toMatchObject({ end: 'output-limit', status: null });
    expect(ended.stdout.toString()).toMatch(/^(?:a\n){50}/);
  });

  it('stops git at the time limit', async () => {
    const args = ['-c', 'alias.wait=!exec sleep 2 >&- 2>&-', 'wait'];
    expect(await run({ folder: repository(), args, timeoutMs: 20 })).toMatchObject({ end: 'timed-out', status: null });
  });

  it('tells a missing git from one that failed', async () => {
    const folder = scratchFolder();
    const ended = await run({ folder, args: ['version'], environment: { PATH: folder } });
    expect(ended).toMatchObject({ end: 'not-installed', reason: 'git is not installed' });
  });
});
