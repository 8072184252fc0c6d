import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { localProject, planOf, policyOf } from './project.fixture.ts';

const [plan, shop, billing] = ['release.plan.yaml', 'shop/release.plan.yaml', 'billing/release.plan.yaml'];
/** Creates the ledger where 0.3.0 did. */
const applyHere = 'apply --state-dir .lockkeeper';

async function project(files: Readonly<Record<string, string>>, variables: Readonly<Record<string, string>> = {}) {
  const local = await localProject(files, variables);
  const outside = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-worktrees-')));
  onTestFinished(() => rmSync(outside, { recursive: true }));
  function addWorktree(name: string, from = '.'): string {
    local.git('-C', from, 'worktree', 'add', '--quiet', '-b', name, join(outside, name));
    return join(outside, name);
  }
  async function managedIn(folder: string, flags = ''): Promise<string[]> {
    const { document } = await local.run(`show ${flags}`.trim(), folder);
    return (document['managed'] as { line: string }[]).map(({ line }) => line);
  }
  return { ...local, root: realpathSync(local.root), outside, addWorktree, managedIn };
}

describe('a subfolder', () => {
  it.each([
    ['an unlisted plan', { [shop]: planOf('cart') }],
    ['one of several unlisted plans', { [shop]: planOf('cart'), [plan]: planOf('home') }],
    ['a listed plan', { [shop]: planOf('cart'), 'lockkeeper.yaml': policyOf({ shop }) }],
  ])('gives %s the identity and the ledger that it has at the root', async (_name, files) => {
    const { run, root, managedIn, notes } = await project(files);
    const applied = (await run(`apply --plan ${shop}`)).report?.plan;
    expect((await run('plan', 'shop')).report?.plan).toEqual(applied);
    expect(await managedIn('shop')).toEqual(['cart']);
    expect([existsSync(join(root, 'shop/.lockkeeper')), notes]).toEqual([false, []]);
  });

  it('acts only on its own plan, even if all plans start at once', async () => {
    const files = { [plan]: planOf('home'), [shop]: planOf('cart'), [billing]: planOf('bill') };
    const { run, live, managedIn } = await project(files);
    await Promise.all(['', 'shop', 'billing'].map((folder) => run('apply', folder)));
    expect(await managedIn('', `--plan ${shop}`)).toEqual(['cart']);
    await run('destroy', 'shop');
    expect(live()).toEqual(['bill', 'home']);
  });

  it('approves, shows and rolls back the releases that the root made', async () => {
    const { run, commit, live } = await project({ [shop]: planOf('cart') });
    const production = ['--env', 'production'];
    const inProduction = (text: string): string => text.replace('{', '{"environments":["production"],');
    for (const lines of [['cart'], ['cart', 'wish']]) {
      commit({ [shop]: inProduction(planOf(...lines)) });
      await run(`approve ${(await run(`apply --plan ${shop}`, '', production)).document['digest']}`, 'shop');
    }
    expect(live()).toEqual(['cart', 'wish']);
    expect(JSON.stringify((await run('status', 'shop')).document)).toContain('"current"');
    expect((await run('rollback', 'shop', production)).report).toMatchObject({ plan: { path: shop }, rollback: {} });
  });

  it('leaves `main` to the plan whose first request waits', async () => {
    const inProduction = (id: string): string => planOf(id).replace('{', '{"environments":["production"],');
    const { run, live } = await project({ [shop]: inProduction('cart'), [billing]: inProduction('bill') });
    const production = ['--env', 'production'];
    await run(`apply --plan ${shop}`, '', production);
    const asked = [await run('apply', 'billing', production), await run('apply', 'shop', production)];
    expect(asked.map(({ report }) => report?.plan.name)).toEqual([billing, 'main']);
    for (const { document } of asked) await run(`approve ${document['digest']}`);
    expect(live()).toEqual(['bill', 'cart']);
  });

  it('scans all plans, although the root has none', async () => {
    const { run } = await project({ [shop]: planOf('cart') });
    await run('apply', 'shop');
    expect((await run('drift --all-plans --env preview', 'shop')).exit).toBe(0);
  });

  it('is found through a link', async () => {
    const { run, root, outside, managedIn } = await project({ [shop]: planOf('cart') });
    await run(`apply --plan ${shop}`);
    symlinkSync(join(root, 'shop'), join(outside, 'link'));
    expect(await managedIn(join(outside, 'link'))).toEqual(['cart']);
  });

  it('keeps the only ledger, which the root and a worktree then use too', async () => {
    const { run, root, managedIn, addWorktree, notes } = await project({ [shop]: planOf('cart') });
    await run(applyHere, 'shop');
    const found = [managedIn('shop'), managedIn('', `--plan ${shop}`), managedIn(join(addWorktree('w'), 'shop'))];
    expect(await Promise.all(found)).toEqual([['cart'], ['cart'], ['cart']]);
    expect([existsSync(join(root, '.lockkeeper')), notes]).toEqual([false, []]);
  });

  it('never lends its ledger to the root’s plan', async () => {
    const { run, live, notes, root } = await project({ [plan]: planOf('home'), [shop]: planOf('cart') });
    await run(applyHere, 'shop');
    await run('destroy');
    expect(live()).toEqual(['cart']);
    expect(notes[0]).toContain(`another in ${root}/shop/.lockkeeper`);
  });

  it('passes over a ledger that only a plan has created, and names it', async () => {
    const { run, managedIn, notes } = await project({ [shop]: planOf('cart') });
    await run('apply --state-dir .lockkeeper --plan shop/release.plan.yaml');
    await run('plan --state-dir .lockkeeper', 'shop');
    expect(await managedIn('shop')).toEqual(['cart']);
    expect(notes).toEqual([expect.stringContaining('shop/.lockkeeper, without releases')]);
  });

  it('starts a ledger in its own folder in CI, where a cache names that', async () => {
    const { run, root } = await project({ [shop]: planOf('cart') }, { CI: 'true' });
    await run('apply', 'shop');
    expect(existsSync(join(root, 'shop/.lockkeeper/state.db'))).toBe(true);
  });
});

describe('a linked worktree', () => {
  it.each([['without a remote'], ['with a remote']])('shares the ledger and its keys, %s', async (kind) => {
    const { run, git, addWorktree, managedIn, live, notes } = await project({ [plan]: planOf('home') });
    if (kind === 'with a remote') git('remote', 'add', 'origin', '/nowhere/shop.git');
    const worktree = addWorktree('w');
    await run('apply', worktree);
    await run('keys', worktree, []);
    git('worktree', 'remove', worktree);
    expect(await managedIn('')).toEqual(['home']);
    await run('destroy', addWorktree('other'));
    expect([live(), notes]).toEqual([[], []]);
  });

  it('ignores a worktree whose folder was deleted', async () => {
    const { run, addWorktree, managedIn } = await project({ [plan]: planOf('home') });
    await run('apply');
    rmSync(addWorktree('gone'), { recursive: true });
    expect(await managedIn(addWorktree('w'))).toEqual(['home']);
  });

  it('keeps the only ledger, and says that removing the worktree deletes it', async () => {
    const { run, addWorktree, managedIn, notes } = await project({ [plan]: planOf('home') });
    const worktree = addWorktree('w');
    await run(applyHere, worktree);
    expect([await managedIn(worktree), await managedIn('')]).toEqual([['home'], ['home']]);
    expect(notes.at(-1)).toBe(`The ledger is in ${worktree}/.lockkeeper. Removing that worktree would delete it.`);
  });

  it('can hand the only ledger to the main worktree before it is removed', async () => {
    const { run, root, git, addWorktree, managedIn } = await project({ [plan]: planOf('home') });
    const worktree = addWorktree('w');
    await run(applyHere, worktree);
    await run(`state copy --from local --to local:${root}/.lockkeeper`, worktree, []);
    git('worktree', 'remove', worktree);
    expect(await managedIn('')).toEqual(['home']);
  });

  it('uses its own of two ledgers, and gives flags that reach the other', async () => {
    const { run, root, addWorktree, managedIn, notes } = await project({ [plan]: planOf('home') });
    const worktree = addWorktree('w');
    writeFileSync(join(worktree, plan), planOf('draft'));
    await run('apply');
    await run(applyHere, worktree);
    expect(await managedIn(worktree)).toEqual(['draft']);
    const [, used, folder = '', flags] = /ledger in (\S+)\. .* command in (\S+) with (.*)/.exec(notes[0] ?? '') ?? [];
    expect([used, flags]).toEqual([`${worktree}/.lockkeeper`, `--state-dir ${root}/.lockkeeper`]);
    expect(await managedIn(folder, flags)).toEqual(['home']);
  });

  it('keeps simulated state apart, in the same folder', async () => {
    const { run, addWorktree, managedIn } = await project({ [plan]: planOf('home') });
    await run('apply --sim', addWorktree('w'));
    expect([await managedIn('', '--sim'), await managedIn('')]).toEqual([['home'], []]);
  });

  it('of a bare repository uses a ledger in that repository', async () => {
    const { run, git, outside, addWorktree, managedIn } = await project({ [plan]: planOf('home') });
    const bare = join(outside, 'shop.git');
    git('clone', '--quiet', '--bare', '.', bare);
    git('-C', bare, 'remote', 'remove', 'origin');
    const first = addWorktree('one', bare);
    await run('apply', first);
    git('-C', bare, 'worktree', 'remove', first);
    expect(await managedIn(addWorktree('two', bare))).toEqual(['home']);
    expect(existsSync(join(bare, '.lockkeeper/state.db'))).toBe(true);
  });

  it('of a submodule uses the submodule’s ledger, not its parent’s', async () => {
    const { run, git, root, outside, addWorktree, managedIn } = await project({ [plan]: planOf('home') });
    git('clone', '--quiet', '.', join(outside, 'library'));
    git('-c', 'protocol.file.allow=always', 'submodule', '--quiet', 'add', join(outside, 'library'), 'library');
    await run('apply', addWorktree('w', 'library'));
    expect([await managedIn('library'), await managedIn('')]).toEqual([['home'], []]);
    expect(existsSync(join(root, 'library/.lockkeeper/state.db'))).toBe(true);
  });

  it('has its own files run, although another worktree approves', async () => {
    const line = {
      id: 'check',
      adapter: 'command',
      op: 'run',
      run: 'test -e draft/file',
      environments: ['production'],
    };
    const files = {
      [plan]: JSON.stringify({ version: 1, changes: [line] }),
      'lockkeeper.yaml': '{ version: 1, environments: { production: { commands: {} } } }',
    };
    const { run, addWorktree } = await project(files, { PATH: process.env['PATH'] ?? '' });
    const worktree = addWorktree('w');
    mkdirSync(join(worktree, 'draft'));
    writeFileSync(join(worktree, 'draft/file'), '');
    const { document } = await run('apply', worktree, ['--env', 'production']);
    expect((await run(`approve ${document['digest']}`)).report?.lines[0]?.status).toBe('applied');
  });
});
