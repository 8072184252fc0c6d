/** Makes the in-memory infrastructure tool read its root: the state that the backend names, `prevent_destroy` and a missing module. It also deploys and removes the commands' apps. */

import { readTar, type TarFile } from '../../../../shared/iac/checkout/tar-file.ts';
import { decryptObject } from '../../../../shared/iac/jobs/encrypted-object.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { ToolOutcome, ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import { stackKey } from '../../../../shared/model/iac/tool-work.ts';
import type { Harness } from '../../../support/harness/harness.ts';
import { fakeClusters } from '../../../support/ports/fake-clusters.ts';
import { type FakeState, fakeStacks, toolFailed } from '../../../support/ports/fake-stacks.ts';
import { checkLine } from '../model/gates.ts';
import { laggingMigration, outsideSql, skippedMigration } from '../model/lines.ts';
import { repositoryNames } from '../model/repository.ts';
import type { SetByHand } from './hand-edits.ts';
import type { Resource } from './host.ts';
import { newTags, type Tags, withTags } from './unset-tags.ts';

export const stateFolder = '/states';

interface FakeTool {
  /** Lists the resources of all states. */
  resources(): [string, Resource][];
  readonly setByHand: SetByHand;
}

export function installFakeTool({ bucket, runner }: Pick<Harness, 'bucket' | 'runner'>): FakeTool {
  const stacks = fakeStacks(bucket, runner);
  stacks.checksNewStates = true;
  const states = new Map<string, FakeState>();
  const ids = new Map<string, string>();
  const tags = new Map<FakeState, Tags>();
  let created = 0;

  function stateNamed(name: string): FakeState {
    const state = states.get(name) ?? stacks.state(name);
    states.set(name, state);
    return state;
  }

  for (const repository of repositoryNames) {
    const legacy = stateNamed(`${repository}/legacy/default`);
    for (const things of [legacy.live, legacy.recorded]) things.set('thing.legacy', 'one');
    legacy.serial = 1;
  }

  const failed = (cause: Parameters<typeof toolFailed>[0]): ToolOutcome => ({
    format: 1,
    toolOutput: '',
    ...toolFailed(cause),
  });

  const apps = new Map<string, Resource>();
  const schemas = new Map<string, string>();

  /** Like a real tool, it skips a migration that the database has run. Returns what the database then has. */
  function migrate(database: string, files: readonly TarFile[]): string {
    const view = files.find(({ path }) => path === outsideSql);
    if (view) return Buffer.from(view.body).toString().replace('CREATE VIEW ', '');
    const file = files.find(({ path }) => path === 'sql/1_schema.sql');
    const schema = schemas.get(database) ?? Buffer.from(file?.body ?? []).toString();
    schemas.set(database, schema);
    return schema;
  }

  function runCommand({ command: { text, environment } }: CommandWork, files: readonly TarFile[]): ToolOutcome {
    const [verb, name] = text;
    const file = files.find(({ path }) => path === `${name}.txt`);
    const [repository, value = ''] = Buffer.from(file?.body ?? [])
      .toString()
      .split(' ');
    const key = `app ${repository} ${name} ${environment['PLACE']}`;
    const done = { format: 1, toolOutput: '', did: 'applied', changes: [], differs: [], resources: [] } as const;
    if (verb === checkLine) return { ...done, outputs: {} };
    if (text.includes('--fail'))
      return {
        format: 1,
        toolOutput: '',
        ...toolFailed('apply-failed'),
        migrations: { notRun: [skippedMigration], unfinished: [], recorded: [], recordedEarlier: [] },
      };
    if (verb === 'migrate') {
      const schema = migrate(`${key} ${environment['BRANCH']} ${environment['RESET']}`, files);
      const skipped = files.some(({ path }) => path === skippedMigration) && { unrecorded: [skippedMigration] };
      const lagging = files.some(({ path }) => path === laggingMigration) && { lagging: [laggingMigration] };
      return { ...done, ...skipped, ...lagging, outputs: { schema: { value: schema, sensitive: false } } };
    }
    if (verb === 'remove') {
      // Like a real script, it finds nothing to remove without the right id.
      if (environment['SERVICE'] || apps.get(key)?.id === environment['LOCKKEEPER_OUTPUT_ID']) apps.delete(key);
      return { ...done, outputs: {} };
    }
    const id = apps.get(key)?.id ?? `app-${++created}`;
    apps.set(key, { id, value });
    return { ...done, outputs: { id: { value: id, sensitive: false } } };
  }

  stacks.instead = (work: ToolWork) => {
    const { files } = readTar(decryptObject(bucket.bodies(work.source.object).at(-1) ?? '', work.source));
    if ((work.tool as string) === 'command') return runCommand(work as unknown as CommandWork, files);
    const root = files.find(({ path }) => path === `${work.root.path}/main.tf${work.setup ? '.in' : ''}`);
    if (!root) return failed('source-unusable');
    if (files.some(({ path }) => path === `${work.root.path}/terragrunt.hcl`)) return failed('excluded');
    const code = Buffer.from(root.body).toString();
    if (code.includes('../missing')) return failed('init-failed');
    const state = stateNamed(`${/workspace_dir = "\/states\/(.*)"/.exec(code)?.[1]}/${work.root.stack ?? 'default'}`);
    const guarded = /"terraform_data" "(\w+)"[^}]*prevent_destroy = true/.exec(code)?.[1];
    if (work.destroys && state.recorded.has(`thing.${guarded}`)) return failed('plan-failed');
    stacks.states.set(stackKey(work.root), state);
    // An edit that the configuration has taken over is no drift.
    for (const [name, value] of Object.entries(work.variables))
      if (state.recorded.has(`thing.${name}`) && state.live.get(`thing.${name}`) === value)
        state.recorded.set(`thing.${name}`, String(value));
    if (code.includes('"terraform_data" "tags"')) tagged.add(work);
    return undefined;
  };

  const tagged = new WeakSet<ToolWork>();
  const { tool } = runner;
  runner.tool = async (work, at) => {
    const outcome = await tool(work, at);
    if (typeof outcome === 'string' || !tagged.has(work)) return outcome;
    const state = stacks.state(stackKey(work.root));
    const known = tags.get(state);
    if (outcome.did === 'applied' && work.destroys) tags.delete(state);
    else if (outcome.did === 'applied') tags.set(state, known ?? newTags());
    return known && !work.destroys ? withTags(known, work, outcome) : outcome;
  };

  // As with manifests, a revert has the same saved plan as the release that it returns to.
  const { releases } = Object.assign(fakeClusters(bucket, runner).at('one'), { plansByContent: true });
  const installed = (): [string, Resource][] =>
    [...releases].map(([key, { lineage, live }]) => [`release ${key}`, { id: lineage, value: live['mode'] ?? '' }]);

  const setByHand: SetByHand = (key, value) => {
    const [kind, name = '', thing] = key.split(' ');
    const state = kind === 'root' ? states.get(name) : undefined;
    if (!state || (thing === 'tags' && value === undefined)) return false;
    if (thing === 'tags') Object.assign(tags.get(state) ?? {}, { live: value });
    else if (value === undefined) state.live.delete(`thing.${thing}`);
    else state.live.set(`thing.${thing}`, value);
    return true;
  };

  function resources(): [string, Resource][] {
    const live = [...states].flatMap(([name, state]) => [
      ...[...state.live].map(([address, value]) => ({ key: `root ${name} ${address.slice(6)}`, value })),
      ...[tags.get(state) ?? []].flat().map(({ live: value }) => ({ key: `root ${name} tags`, value })),
    ]);
    for (const key of ids.keys()) if (!live.some((one) => one.key === key)) ids.delete(key);
    for (const { key } of live) if (!ids.has(key)) ids.set(key, `thing-${++created}`);
    return [
      ...live.map(({ key, value }): [string, Resource] => [key, { id: ids.get(key) ?? '', value }]),
      ...apps,
      ...installed(),
    ];
  }

  return { resources, setByHand };
}
