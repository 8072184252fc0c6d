import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { loadedPlugins } from '../backends/loaded-plugins.ts';
import { handshake, lockFolder, unlockFolder } from '../backends/local/state/folder-lock.ts';
import { canary, noteLine, planOf, pluginProject } from './project.fixture.ts';
import { pluginSecretSource } from './secret-source.ts';

const none = { LOCKKEEPER_PLUGINS: '' };
const policy = (secrets: string): string => `version: 1\nenvironments: { preview: { secrets: ["${secrets}"] } }`;

describe('a plugin', () => {
  it('gives its adapter to every command, and a destroy without it keeps the resource', async () => {
    const { run, problemIn, notes } = await pluginProject();

    expect(await problemIn('validate', none)).toMatchObject({ code: 'ADAPTER_UNKNOWN' });
    expect(await problemIn('validate')).toBeUndefined();
    expect(JSON.stringify((await run('schema')).document)).toMatch(/gcp-sm\|keychain.*"notes\.note"/);
    expect((await run('apply --pr 3')).report?.status).toBe('complete');
    expect((await run('plan --pr 3')).report?.lines).toMatchObject([{ status: 'unchanged' }]);
    notes.set('note0', { id: 'note0', title: 'Memo', text: 'edited' });
    expect(JSON.stringify((await run('drift --env preview --pr 3')).document)).toContain('"drifted"');

    const kept = await run('destroy --pr 3', none);
    expect([kept.exit, notes.size]).toEqual([1, 1]);
    expect(kept.report?.lines[0]?.problem).toMatchObject({
      code: 'DESTROY_FAILED',
      message: expect.stringContaining('LOCKKEEPER_PLUGINS'),
    });
    expect([(await run('destroy --pr 3')).exit, notes.size]).toEqual([0, 0]);
  });

  it('does not block other lines once it is gone from the plan and the variable', async () => {
    const { run, write, notes } = await pluginProject();
    await run('apply --pr 3');
    write({ 'release.plan.yaml': 'version: 1\nchanges: []' });

    for (const command of ['plan', 'apply', 'show', 'drift --env preview'])
      expect([command, (await run(`${command} --pr 3`, none)).problem]).toEqual([command, undefined]);
    expect((await run('forget memo --pr 3', none)).exit).toBe(0);
    expect(notes.size).toBe(1);
  });

  it('works with a bundled copy of the kit and of zod', async () => {
    const { root, run, write, problemIn } = await pluginProject({
      'lockkeeper.yaml': policy('keychain://*'),
      'release.plan.yaml': planOf(noteLine({ secret: 'keychain://shop/key' })),
    });
    const repository = join(import.meta.dirname, '../../..');
    buildSync({
      entryPoints: [join(root, 'plugin/index.mjs')],
      outfile: join(root, 'built/index.mjs'),
      alias: { 'lockkeeper/adapter': join(repository, 'shared/adapters/kit.ts') },
      nodePaths: [join(repository, 'node_modules')],
      ...{ bundle: true, platform: 'node', format: 'esm' },
    });
    const bundled = { LOCKKEEPER_PLUGINS: 'built/index.mjs' };

    expect(JSON.stringify((await run('schema', bundled)).document)).toContain('Content of the note.');
    expect((await run('apply --pr 3', bundled)).report?.status).toBe('complete');
    // The plugin's `orAbsent` gets an error of this process, and its `invalid` throws one to this process.
    const { NOTES_API_URL: url } = (await pluginProject()).variables;
    expect((await run('destroy --pr 3', { ...bundled, NOTES_API_URL: `${url}/gone` })).exit).toBe(0);
    write({ 'release.plan.yaml': planOf(noteLine({ keep: true })) });
    expect(await problemIn('plan --pr 3', bundled)).toMatchObject({ code: 'PARAM_INVALID' });
  });

  it('may be a package, a folder or CommonJS, and may be listed twice', async () => {
    const source = (scheme: string): string => `[{ scheme: '${scheme}', resolve: () => 'value' }]`;
    const { run } = await pluginProject({
      'node_modules/@acme/one/package.json': '{ "type": "module", "exports": { "import": "./main.js" } }',
      'node_modules/@acme/one/main.js': `export const secretSources = ${source('one')};`,
      'two/package.json': '{ "main": "main.js" }',
      'two/main.js': `require('lockkeeper/adapter'); require('zod');
        Object.assign(module.exports, { secretSources: ${source('two')} });`,
    });
    const { document } = await run('schema', { LOCKKEEPER_PLUGINS: ' @acme/one,,./two\n@acme/one' });

    expect(JSON.stringify(document)).toContain('gcp-sm|one|two)');
  });

  it('is refused with the reason if it is missing, throws, is malformed or takes a name [SEC-446]', async () => {
    const { write, problemIn } = await pluginProject();
    const op = (change: string): string =>
      `import { note } from './plugin/note.mts'; export const adapters = [{ ...note, ${change} }];`;
    const source = (scheme: string): string => `export const secretSources = [{ scheme: '${scheme}', resolve() {} }];`;
    const modules = {
      'could not be loaded: Error: no token': "throw new Error('no token');",
      'could not be loaded: SyntaxError': 'export const = 1;',
      'exports no adapters and no secret sources': 'export function register() {}',
      'invalid `adapters`': 'export const adapters = {};',
      '`adapters[0].destroy`: expected a function': op('destroy: undefined'),
      '`adapters[0].params`: expected a schema of zod 4': op('params: {}'),
      'only built-in ops run tool jobs': op('command: {}'),
      'the built-in adapter `neon`': op("adapter: 'neon'"),
      'the built-in secret source `env://`': source('env'),
      'defines `notes.note` a second time': op(''),
      'defines `keychain://` a second time': source('keychain'),
    };
    const cases = Object.entries(modules).map(([reason, text], index) => {
      write({ [`bad${index}.mjs`]: text });
      return [reason, `./plugin/index.mjs,./bad${index}.mjs`];
    });
    const missing = [
      ['was not found at', './absent.mjs'],
      ["Cannot find package 'absent'", 'absent'],
      ['neither a file nor a package', 'data:text/javascript'],
    ];

    for (const [reason = '', list] of [...cases, ...missing])
      expect(await problemIn('validate', { LOCKKEEPER_PLUGINS: list })).toMatchObject({
        code: 'PLUGIN_INVALID',
        message: expect.stringContaining(reason),
      });
  });

  it('cannot be named by a plan or a policy [SEC-447]', async () => {
    const { write, problemIn, hasRun } = await pluginProject();
    const set = { LOCKKEEPER_PLUGINS: './plugin/index.mjs' };
    const command = { id: 'child', adapter: 'command', op: 'run', run: 'lockkeeper apply' };
    const plans = [
      { plugins: ['./plugin/index.mjs'], changes: [] },
      { changes: [{ id: 'memo', adapter: './plugin/index.mjs', op: 'note' }] },
      { changes: [{ ...command, env: set }] },
      { changes: [{ ...command, setup: 'true', setup_env: { lockkeeper_plugins: 'x' } }] },
    ];
    const codes = [];
    for (const plan of plans) {
      write({ 'release.plan.yaml': JSON.stringify({ version: 1, ...plan }) });
      codes.push((await problemIn('validate', none))?.code);
    }
    write({
      'release.plan.yaml': 'version: 1\nchanges: []',
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { stacks: { env: set } } } }),
    });

    expect(codes).toEqual(['PLAN_INVALID', 'ADAPTER_UNKNOWN', 'PARAM_INVALID', 'PARAM_INVALID']);
    expect((await problemIn('validate', none))?.message).toContain('a policy cannot name plugins');
    expect(hasRun()).toBe(false);
  });

  it('may be in the policy of a command that does not load it', async () => {
    const { problemIn } = await pluginProject({ 'lockkeeper.yaml': `${policy('keychain://*')}\nstack: Live` });

    expect(await problemIn('destroy --pr 3', none)).toMatchObject({ code: 'STACK_EXISTS' });
    expect(await problemIn('destroy --pr 3 --local', none)).toBeUndefined();
  });

  it('is not loaded with --installation, which says how an installation gets adapters', async () => {
    const { problemIn, messages, hasRun } = await pluginProject();

    expect(await problemIn('validate --installation Lockkeeper')).toMatchObject({ code: 'ADAPTER_UNKNOWN' });
    expect([messages, hasRun()]).toEqual([[expect.stringContaining('gets adapters when it is built')], false]);
  });

  it('keeps a command from sharing the workers of one with other plugins [SEC-448]', async () => {
    const { root, run } = await pluginProject();
    await run('validate');
    const waiting = new AbortController();
    const progress = { show: (step: string) => waiting.abort(step), clear: () => undefined };
    const context = { reporter: { note: () => undefined, progress }, signal: waiting.signal };
    const holder = await lockFolder(root, 'apply', context);
    if (holder.held) holder.share(handshake());
    await unlockFolder(await lockFolder(root, 'plan', context));
    loadedPlugins.digest = undefined;

    await lockFolder(root, 'plan', context).then(unlockFolder, () => undefined);
    await unlockFolder(holder);
    expect(waiting.signal.reason).toContain('with other plugins');
  });
});

describe('a plugin’s secret', () => {
  it('needs the policy’s consent, and reaches only the provider [SEC-449]', async () => {
    const { root, run, write, commit, problemIn, notes, messages } = await pluginProject({
      'release.plan.yaml': planOf(noteLine({ secret: 'keychain://shop/key' })),
    });
    expect(await problemIn('apply --pr 3')).toMatchObject({ code: 'POLICY_DENIED' });
    commit({ 'lockkeeper.yaml': policy('keychain://shop/*') });

    const results = [await run('apply --pr 3'), await run('show --pr 3')];
    const state = readdirSync(join(root, '.lockkeeper'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
    expect([...notes.values()]).toMatchObject([{ text: canary }]);
    expect(JSON.stringify([results, messages, state])).not.toContain(canary);

    write({ 'release.plan.yaml': planOf(noteLine({ secret: 'keychain://shop/../live/key' })) });
    expect(await problemIn('plan --pr 3')).toMatchObject({ code: 'PLAN_INVALID' });
    write({ 'release.plan.yaml': planOf(noteLine({ secret: 'keychain://shop/other' })) });
    expect(await problemIn('apply --pr 3')).toMatchObject({ code: 'SECRET_UNRESOLVED' });
  });

  it('is masked in what the plugin prints, and an error that may quote it is not shown', async () => {
    const redactor = createRedactor();
    const resolve = ({ name }: { name: string }): string => (name === 'good' ? canary : JSON.parse(`${canary}{`));
    const source = pluginSecretSource([{ scheme: 'keychain', resolve }], redactor);
    const read = (name: string) => source.resolve('preview', { scheme: 'plugin', source: 'keychain', name });

    expect(await read('bad')).toEqual({ found: false, why: expect.not.stringContaining('canary') });
    expect(await read('good')).toEqual({ found: true, value: canary });
    expect(redactor.mask(`got ${canary}`)).not.toContain(canary);
  });
});
