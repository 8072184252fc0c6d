import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { createStorage } from '../backends/local/storage.ts';
import { resolveCheckout } from '../checkout/release.ts';
import { recordOrFindDecision } from '../commands/approval/decide.ts';
import type { Context } from '../model/context.ts';
import { noteLine, planOf, pluginFiles, pluginProject } from './project.fixture.ts';

type Project = Awaited<ReturnType<typeof pluginProject>>;

const refused = { code: 'PLUGIN_UNMERGED' };
const edited = { 'plugin/note.mts': `${pluginFiles['plugin/note.mts']}// edited\n` };
const reexport = (path: string): string => `export * from '${path}';`;
const lockfile = (version: string): string => JSON.stringify({ packages: { 'node_modules/notes': { version } } });
const installed = (version: string) => ({
  'node_modules/notes/package.json': '{ "main": "main.mjs" }',
  'node_modules/notes/main.mjs': reexport('../../plugin/index.mjs'),
  'node_modules/.package-lock.json': lockfile(version),
});

/** Each changes a project, and returns the plugin to list if it is not the usual one. */
const unmerged: Readonly<Record<string, (project: Project) => unknown>> = {
  'an import changed on a branch': ({ git, commit }) => {
    git('switch', '--quiet', '--create', 'feature');
    commit(edited);
  },
  'an unpushed commit of the default branch': ({ git, commit }) => {
    git('remote', 'add', 'origin', '../origin.git');
    git('update-ref', 'refs/remotes/origin/main', 'HEAD');
    commit(edited);
  },
  'an edit that git is told to overlook': ({ git, write }) => {
    git('update-index', '--assume-unchanged', 'plugin/note.mts');
    write(edited);
  },
  'an import of an ignored file': ({ write, commit }) => {
    commit({ 'entry.mjs': `import './plugin/mark.mjs'; ${reexport('./built/index.mjs')}` });
    write({ 'built/index.mjs': reexport('../plugin/index.mjs') });
    return './entry.mjs';
  },
  'an untracked link out of the repository': ({ home, root, write }) => {
    write({ '../outside.mjs': reexport('./shop/plugin/index.mjs') });
    symlinkSync(join(home, 'outside.mjs'), join(root, 'link.mjs'));
    return './link.mjs';
  },
  'a link from outside to a changed working tree': ({ home, root, write }) => {
    write(edited);
    symlinkSync(join(root, 'plugin'), join(home, 'link'));
    return join(home, 'link/index.mjs');
  },
  'a package under a changed lockfile': ({ write, commit }) => {
    commit({ 'package-lock.json': lockfile('1.0.0') });
    write({ ...installed('2.0.0'), 'package-lock.json': lockfile('2.0.0') });
    return 'notes';
  },
  'a package that another branch installed': ({ commit }) => {
    commit({ ...installed('2.0.0'), 'package-lock.json': lockfile('1.0.0') });
    return 'notes';
  },
};

/** Leaves the state of an `approve` that was killed after it had recorded its decision. */
async function recordApproval(cwd: string, digest: string): Promise<void> {
  const { repository } = await resolveCheckout(cwd);
  const context = { cwd, environment: {}, redactor: createRedactor(), log: () => undefined } as unknown as Context;
  const decision = { verdict: 'approve', person: { name: 'kim', through: 'machine' } } as const;
  await createStorage({ command: 'approve', stateDir: '.lockkeeper', sim: false, local: false }, context).read(
    (store) => recordOrFindDecision(store, repository.id, digest, decision, () => undefined),
  );
}

describe('a protected run', () => {
  it('runs none of a plugin’s code unless all of it is merged [SEC-450]', async () => {
    for (const [name, change] of Object.entries(unmerged)) {
      const project = await pluginProject();
      const list = String(change(project) ?? './plugin/index.mjs');
      const problem = await project.problemIn('apply --env production', { LOCKKEEPER_PLUGINS: list });

      expect([name, problem?.code, project.hasRun()]).toEqual([name, 'PLUGIN_UNMERGED', false]);
    }
  });

  it('loads a merged package although the plan has changed, and a plugin from outside the repository', async () => {
    const { home, write, problemIn } = await pluginProject({
      ...installed('1.0.0'),
      'package-lock.json': lockfile('1.0.0'),
    });
    write({ 'release.plan.yaml': planOf(noteLine('new')), 'result.json': '{}' });
    expect(await problemIn('plan --env production', { LOCKKEEPER_PLUGINS: 'notes' })).toBeUndefined();

    write({ ...edited, '../own.mjs': "export const secretSources = [{ scheme: 'own', resolve() {} }];" });
    write({ 'release.plan.yaml': 'version: 1\nchanges: []' });
    expect(await problemIn('plan --env production', { LOCKKEEPER_PLUGINS: join(home, 'own.mjs') })).toBeUndefined();
  });

  it('is any command that plans, approves, repeats or removes something protected', async () => {
    const { run, write, git, problemIn, notes } = await pluginProject({
      'lockkeeper.yaml': 'version: 1\nenvironments: { staging: { protected: true } }',
    });
    const { report } = await run('apply --env production');
    const approve = `approve ${report?.approvalRequest?.digest}`;
    write(edited);

    for (const line of ['plan', 'drift', 'destroy'].flatMap((verb) => [
      `${verb} --env production`,
      `${verb} --env staging`,
    ]))
      expect([line, await problemIn(line)]).toMatchObject([line, refused]);
    expect(await problemIn('plan', { LOCKKEEPER_CTX_ENV: 'production' })).toMatchObject(refused);
    expect(await problemIn(approve)).toMatchObject(refused);
    expect(await problemIn(`retry ${report?.run}`)).toMatchObject(refused);
    for (const line of ['validate --env production', 'show --env production', 'plan --pr 3'])
      expect([line, await problemIn(line)]).toEqual([line, undefined]);

    git('checkout', '--', '.');
    expect([(await run(approve)).report?.status, notes.size]).toEqual(['complete', 1]);
  });

  it('is a preview with a built-in line that writes production', async () => {
    const line = { id: 'env', adapter: 'vercel', op: 'env', target: 'production', values: { A: 'b' } };
    const { write, problemIn, hasRun } = await pluginProject({ 'release.plan.yaml': planOf(line) });
    write(edited);

    expect([await problemIn('apply --pr 3'), hasRun()]).toMatchObject([refused, false]);
  });

  it('is a preview whose plugin says that it writes production [MUT-446]', async () => {
    const { write, problemIn, notes } = await pluginProject();
    const text = pluginFiles['plugin/note.mts']?.replace(
      'writesEnvironment: () => undefined',
      "writesEnvironment: () => 'production'",
    );
    write({ 'plugin/note.mts': text ?? '' });

    expect([await problemIn('apply --pr 3'), notes.size]).toMatchObject([refused, 0]);
  });

  it('is not resumed by a preview’s command with an unmerged plugin [SEC-451]', async () => {
    const { run, write, git, problemIn, notes, root } = await pluginProject();
    const { report } = await run('apply --env production');
    await recordApproval(root, report?.approvalRequest?.digest ?? '');
    write(edited);

    expect((await problemIn('destroy --pr 3'))?.message).toContain(`could resume run ${report?.run.slice(0, 12)}`);
    expect([await problemIn('plan --pr 3'), notes.size]).toEqual([undefined, 0]);
    git('checkout', '--', '.');
    expect([await problemIn('destroy --pr 3'), notes.size]).toEqual([undefined, 1]);
  });

  it('is refused in a process that loaded an unmerged plugin earlier', async () => {
    const { session, write, git } = await pluginProject();
    write(edited);
    const call = session();
    await call('validate');
    git('checkout', '--', '.');

    await expect(call('plan --env production')).rejects.toMatchObject(refused);
    expect((await call('plan --pr 3')).exit).toBe(0);
  });
});
