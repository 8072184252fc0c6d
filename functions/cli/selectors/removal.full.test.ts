import { describe, expect, it } from 'vitest';
import { newRepository } from '../first-use.fixture.ts';

describe('a removal with a doubtful flag', () => {
  /** The branch `feature` is checked out, and its last two commits were applied. */
  async function open() {
    const { write, commit, lockkeeper, git } = newRepository();
    const line = { id: 'url', adapter: 'clerk', op: 'redirect_allow', url: `https://\${ctx.slug}.example.test/` };
    write({ '.gitignore': '.lockkeeper', 'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }) });
    commit();
    git('switch', '--create', 'feature');
    const run = (typed: string) => lockkeeper(...`${typed} --sim`.split(' '));
    for (const _ of [1, 2]) {
      commit();
      expect((await run('apply')).exit).toBe(0);
    }
    const managed = async (flags = '--branch feature') => (await run(`show ${flags}`)).document['managed'];
    return { run, git, managed };
  }

  it.each([
    'destroy --branch=',
    'destroy --sha=',
    'destroy --env= --branch feature',
    'destroy --sha HEAD~1',
    'resource forget --all --branch= --sha HEAD~1',
  ])('runs if no other scope fits: %s', async (typed) => {
    const { run, managed } = await open();
    expect((await run(typed)).exit).toBe(0);
    expect(await managed()).toEqual([]);
  });

  it('recreates if no other scope fits', async () => {
    const { run } = await open();
    for (const typed of ['resource recreate url', 'apply --recreate url'])
      expect((await run(`${typed} --branch=`)).exit, typed).toBe(0);
  });

  it.each([
    ['apply --pr 7 --branch other', 'destroy --branch='],
    ['apply --pr 7 --branch other', 'apply --recreate url --branch='],
    ['apply --pr 7 --branch other --sha HEAD~1', 'destroy --sha HEAD~1'],
    ['apply --pr 7 --branch other --sha HEAD~1, destroy --pr 7', 'destroy --sha HEAD~1'],
    ['apply --pr 7 --branch other --sha HEAD~2', 'destroy --sha HEAD~2'],
    ['plan', 'destroy --sha HEAD~2'],
  ])('after `%s`, refuses `%s` and says what changed', async (before, typed) => {
    const { run, managed } = await open();
    for (const one of before.split(', ')) expect((await run(one)).exit).toBe(0);
    expect((await run(typed)).problem).toMatchObject({ code: 'USAGE', hint: expect.stringContaining('Unlike 0.2.0') });
    expect(await managed()).toHaveLength(1);
  });

  it('takes an earlier commit of its own scope beside other previews, also twice', async () => {
    const { run, managed } = await open();
    await run('apply --pr 7 --branch other');
    for (const _ of [1, 2]) expect((await run('destroy --sha HEAD~1')).exit).toBe(0);
    expect([await managed(), await managed('--pr 7')]).toMatchObject([[], [{}]]);
  });

  it('refuses the commit of a branch whose resources a pull request has taken over', async () => {
    const { run, managed } = await open();
    await run('apply --pr 7');
    expect(await managed()).toEqual([]);
    expect((await run('destroy --sha HEAD~1')).problem?.code).toBe('USAGE');
  });

  it('on the default branch, refuses the commit of a merged preview', async () => {
    const { run, git, managed } = await open();
    git('switch', 'main');
    git('merge', '--no-ff', '--no-edit', 'feature');
    await run('apply');
    await run('destroy --branch feature');
    for (const typed of ['destroy --sha feature', 'destroy --branch='])
      expect((await run(typed)).problem?.code, typed).toBe('USAGE');
    expect(await managed('--branch main')).toHaveLength(1);
  });
});
