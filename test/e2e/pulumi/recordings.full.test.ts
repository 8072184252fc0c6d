/** Makes test/recordings/pulumi with the real Pulumi and compares the shapes. `UPDATE_RECORDINGS=1` rewrites the files. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  configSetArgs,
  previewArgs,
  refreshArgs,
  streamingEnvironment,
  upArgs,
} from '../../../shared/iac/pulumi/commands/arguments.ts';
import { hasPulumi } from '../../support/installed-tools.ts';
import { type Files, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { programFiles } from './program.ts';
import { openRecorder, type Recorder, shapeOf } from './recorder.ts';

const recordings = join(import.meta.dirname, '../../recordings/pulumi');
const streaming = { environment: streamingEnvironment };
const rejected = { ...streaming, exit: 1 };
const init = (stack: string): string[] => ['stack', 'init', stack, '--non-interactive'];
const up = (stack: string): string[] => upArgs(stack, { refresh: false, skipPreview: true });

/**
 * An `Obj` keeps all its properties in a file, and a new `key` replaces it. With `DOWN` set, all four reads fail together, since Pulumi
 * starts no read after the first failure.
 */
const objects = `
const provider = {
  async create(inputs) {
    const outs = { ...inputs, __provider: undefined };
    require('fs').writeFileSync(process.env.LIVE + '/' + outs.key, JSON.stringify(outs));
    return { id: outs.key, outs };
  },
  async read(id, props) {
    if (process.env.DOWN) {
      await new Promise((go) => (process.reads = process.reads || []).push(go) === 4 && process.reads.forEach((one) => one()));
      throw Object.assign(new Error('the service is down'), { stack: 'no stack' });
    }
    const [fs, path] = [require('fs'), process.env.LIVE + '/' + id];
    return fs.existsSync(path) ? { id, props: { ...props, ...JSON.parse(fs.readFileSync(path, 'utf8')) } } : {};
  },
  async diff(id, old, now) {
    const changed = Object.keys(now).filter((key) => key !== '__provider' && JSON.stringify(old[key]) !== JSON.stringify(now[key]));
    return { changes: changed.length > 0, replaces: changed.filter((key) => key === 'key'), deleteBeforeReplace: id === 'alpha' };
  },
  async update(id, old, now) {
    return this.create(now);
  },
};
class Obj extends pulumi.dynamic.Resource {
  constructor(name, props, options) {
    super(provider, name, props, options, undefined, 'Obj');
  }
}`;

/**
 * The project `drift-demo`. Each resource waits for the one before it, so that a rejected update always has the same steps.
 * @param changes other properties for some of the resources.
 */
function demo(changes: Partial<Record<'alpha' | 'beta' | 'secretive' | 'child', object>> = {}): Files {
  const files = programFiles(`${objects}
const changes = ${JSON.stringify(changes)};
const parent = new pulumi.ComponentResource('demo:index:Group', 'grp');
const child = new Obj('grp-child', { key: 'grp-child', kind: 'child', ...changes.child }, { parent });
const alpha = new Obj('alpha', { key: 'alpha', name: 'first', tags: ['x', 'y'], ...changes.alpha }, { dependsOn: [child] });
const password = config.requireSecret('password');
const secretive = new Obj('secretive', { key: 'secretive', password, title: 'one', ...changes.secretive }, { dependsOn: [alpha] });
new Obj('beta.v2', { key: 'beta', size: 3, ...changes.beta }, { dependsOn: [secretive] });
exports.name = 'done';`);
  return { ...files, 'app/Pulumi.yaml': String(files['app/Pulumi.yaml']).replace('shop', 'drift-demo') };
}

async function recordDemo({ program, run, record, recordPreview, live, plan }: Recorder): Promise<void> {
  const setPassword = (input: string) => run(configSetArgs('dev', 'password', true), { input });
  const plainPreview = previewArgs('dev', { savePlan: plan, refresh: false });
  const upWithPlan = upArgs('dev', { plan, refresh: false, skipPreview: false });
  const edit = (key: string, values: object): void =>
    writeFileSync(join(live, key), JSON.stringify({ ...JSON.parse(readFileSync(join(live, key), 'utf8')), ...values }));
  async function recordRefresh(name: string, environment = {}, exit = 0): Promise<void> {
    await record(`${name}.json`, refreshArgs('dev'), { environment, exit });
    await record(`${name}.ndjson`, refreshArgs('dev'), {
      environment: { ...environment, ...streamingEnvironment },
      exit,
    });
  }

  program(demo());
  await run(init('dev'));
  await setPassword('CANARY-first');
  await run(up('dev'), streaming);
  await record('no-stack.stderr.txt', refreshArgs('nope'), { exit: 6 });
  await record('wrong-passphrase.stderr.txt', plainPreview, {
    environment: { PULUMI_CONFIG_PASSPHRASE: 'wrong' },
    exit: 1,
  });
  await record('preview-noop.json', plainPreview);
  await recordRefresh('refresh-clean');
  await recordRefresh('refresh-provider-down', { DOWN: '1' }, 1);

  edit('alpha', { name: 'edited-by-hand' });
  edit('grp-child', { kind: 'edited-by-hand' });
  edit('secretive', { password: 'CANARY-changed-outside' });
  rmSync(join(live, 'beta'));
  await recordRefresh('refresh-drift');
  await record('preview-over-drift.json', plainPreview);
  program(demo({ child: { title: 'two' } }));
  await recordPreview('preview-refresh', { refresh: true });

  program(demo({ alpha: { key: 'alpha2' }, beta: { size: 4 }, secretive: { key: 'secretive2' } }));
  await recordPreview('preview-replace');

  program(demo({ secretive: { title: 'two' } }));
  await run(plainPreview);
  await record('up.ndjson', upWithPlan, streaming);
  program(demo({ secretive: { title: 'three' } }));
  await record('up.json', upArgs('dev', { refresh: false, skipPreview: false }));

  // Pulumi accepts the plan of an update twice, but not that of a replacement.
  program(demo({ alpha: { key: 'alpha2' } }));
  await run(plainPreview);
  await run(up('dev'), streaming);
  await record('up-plan-already-applied.ndjson', upWithPlan, rejected);

  program(demo({ alpha: { key: 'alpha2' }, beta: { size: 5 } }));
  await run(plainPreview);
  program(demo({ alpha: { key: 'alpha2' }, beta: { size: 6 } }));
  await record('up-violates-plan.ndjson', upWithPlan, rejected);
  await setPassword('CANARY-rotated-1-aaa');
  await record('up-secret-unplanned.ndjson', upWithPlan, rejected);
  await run(plainPreview);
  await setPassword('CANARY-rotated-2-bbb');
  await record('up-secret-moved.ndjson', upWithPlan, rejected);
}

interface Shop {
  /** Statements before the resources. */
  readonly first?: string;
  /** The names, properties and options of the two files. */
  readonly a?: string;
  readonly b?: string;
  readonly secret?: string;
}

const shop = ({
  first = '',
  a = "'a', { text: 'one', note: secret }, { version }",
  b = "'b', { text: 'two' }, { version, dependsOn: [a] }",
  secret = 'CANARY-first',
}: Shop = {}): Files =>
  programFiles(`let version = '1.0.0';
const secret = pulumi.secret('${secret}');
${first}
const a = new File(${a});
new File(${b});
exports.key = secret;`);

/** Commits after `shop()`. Pulumi's summary counts no change of a file in any of them. */
const stateWrites: Readonly<Record<string, Shop>> = {
  options: {
    a: "'a', { text: 'one', note: secret }, { version, protect: true, retainOnDelete: true }",
    b: "'b', { text: 'two' }, { version, ignoreChanges: ['mode'], customTimeouts: { delete: '5m' } }",
  },
  alias: { a: "'c', { name: 'a', text: 'one', note: secret }, { version, aliases: [{ name: 'a' }] }" },
  parent: {
    first: "const parent = new pulumi.ComponentResource('shop:index:Group', 'group');",
    b: "'b', { text: 'two' }, { version, dependsOn: [a], parent, aliases: [{ parent: pulumi.rootStackResource }] }",
  },
  provider: {
    first: "const provider = new pulumi.ProviderResource('pulumi-nodejs', 'own', {});",
    b: "'b', { text: 'two' }, { provider, dependsOn: [a] }",
  },
  'provider-version': { first: "version = '1.1.0';" },
  secret: { secret: 'CANARY-second' },
  reference: {
    first: "const base = new pulumi.StackReference('organization/shop/base');",
    b: "'b', { text: base.getOutput('text') }, { version, dependsOn: [a] }",
  },
};

async function recordStateWrites({ program, run, recordPreview }: Recorder): Promise<void> {
  for (const [stack, files] of Object.entries({ base: programFiles("exports.text = 'two';"), dev: shop() })) {
    program(files);
    await run(init(stack));
    await run(up(stack), streaming);
  }
  for (const [name, commit] of Object.entries(stateWrites)) {
    program(shop(commit));
    await recordPreview(`state-${name}`);
  }
}

it.skipIf(!hasPulumi())(
  'the recordings have the shape of what Pulumi prints today',
  async ({ onTestFinished }) => {
    const files: Record<string, string> = {};
    for (const play of [recordDemo, recordStateWrites]) {
      const folder = scratchFolder(onTestFinished);
      const recorder = openRecorder(folder);
      await play(recorder);
      for (const [name, text] of Object.entries(recorder.files))
        for (const local of [folder, process.env['LOCKKEEPER_TEST_PULUMI_SDK'], 'exports.handler'])
          expect.soft(text.includes(String(local)), `${name} contains ${local}`).toBe(false);
      Object.assign(files, recorder.files);
    }
    if (process.env['UPDATE_RECORDINGS'] === '1') {
      rmSync(recordings, { recursive: true });
      mkdirSync(recordings);
      writeFiles(recordings, files);
    }

    expect(readdirSync(recordings).sort()).toEqual(Object.keys(files).sort());
    for (const [name, text] of Object.entries(files))
      expect.soft(shapeOf(text), name).toEqual(shapeOf(readFileSync(join(recordings, name), 'utf8')));
  },
  900_000,
);
