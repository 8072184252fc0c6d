/** The same layouts in two sets of namespaces: one for Lockkeeper's command line, one for the tools by hand. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { startChartServer } from '../../support/kubernetes/chart-server.ts';
import { type Cluster, uniqueName } from '../../support/kubernetes/cluster.ts';
import { commitFiles, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { stored } from '../production.ts';
import { databaseUrl, type Files, inFolder, type Layout, type Layouts, type Stage, valuesDump } from './layout.ts';
import { type Snapshot, snapshotOf } from './snapshot.ts';

export interface Trial {
  /** Each side's namespaces are `<prefix>-<layout>`. */
  readonly prefixes: { readonly manual: string; readonly line: string };
  /** Gives both sides that commit's files. */
  checkOut(commit: Stage['commit']): void;
  applyByHand(): Promise<void>;
  removeByHand(): Promise<void>;
  /** Runs with `--json`, expects the exit code and returns the document. */
  lockkeeper(exit: number, ...args: string[]): Promise<Record<string, unknown>>;
  snapshots(): Promise<{ readonly manual: Snapshot; readonly line: Snapshot }>;
  /** Everything that Lockkeeper printed or stored. */
  traces(): string;
}

/** The namespaces exist beforehand, so that a removal leaves what there is to compare. */
export async function openTrial(cluster: Cluster, layouts: Layouts): Promise<Trial> {
  const run = uniqueName('trial');
  const prefixes = { manual: `${run}-manual`, line: `${run}-line` };
  onTestFinished(cluster.simulateNodes(run));
  for (const prefix of Object.values(prefixes))
    for (const name of Object.keys(layouts))
      await cluster.api.create('/api/v1/namespaces', { metadata: { name: `${prefix}-${name}` } });
  const { host, publish } = await startChartServer();
  for (const version of ['1.0.0', '2.0.0', '3.0.0'])
    publish('store', version, { 'values.yaml': 'size: small\n', 'templates/values.yaml': valuesDump });
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  Object.assign(user.environment, { KUBECONFIG_TEST: cluster.kubeconfig, DATABASE_URL: databaseUrl });
  const cwd = scratchFolder();
  const printed: string[] = [];
  let commit: Stage['commit'] = 1;

  const layoutsOf = (prefix: string): Placed[] =>
    Object.entries(layouts).map(([id, layout]) => {
      const namespace = `${prefix}-${id}`;
      return { id, namespace, ...layout({ namespace, commit, host }) };
    });
  const byHand = (commands: (layout: Placed) => (readonly string[])[]) => async (): Promise<void> => {
    const each = layoutsOf(prefixes.manual).map(async (layout) => {
      const tool = isRelease(layout) ? cluster.helm : cluster.kubectl;
      for (const args of commands(layout)) await tool([...args, '--namespace', layout.namespace], { cwd });
    });
    await Promise.all(each);
  };

  return {
    prefixes,
    checkOut(next) {
      commit = next;
      for (const id of Object.keys(layouts))
        for (const folder of [cwd, user.folder]) rmSync(join(folder, id), { recursive: true, force: true });
      writeFiles(cwd, filesOf(layoutsOf(prefixes.manual)));
      commitFiles(user.folder, { ...filesOf(layoutsOf(prefixes.line)), ...configuration(layoutsOf(prefixes.line)) });
      user.git('branch', '--move', 'main');
    },
    applyByHand: byHand(applyCommands),
    removeByHand: byHand((layout) => [
      isRelease(layout) ? ['uninstall', 'shop', '--wait'] : ['delete', ...(layout.byHand ?? [])],
    ]),
    async lockkeeper(exit, ...args) {
      const ended = await user.json(...args);
      printed.push(ended.stdout, ended.stderr);
      expect(ended.exit, ended.stderr + problemsIn(ended.document)).toBe(exit);
      return ended.document;
    },
    snapshots: async () => ({
      manual: await snapshotOf(cluster.api, prefixes.manual),
      line: await snapshotOf(cluster.api, prefixes.line),
    }),
    traces: () => [...printed, stored(user)].join('\n'),
  };
}

interface Placed extends Layout {
  readonly id: string;
  readonly namespace: string;
}

const isRelease = ({ line }: Layout): boolean => line?.['op'] !== 'manifests';

const filesOf = (layouts: readonly Placed[]): Files =>
  Object.assign({}, ...layouts.map(({ id, files }) => inFolder(id, files)));

/** The document without the long parts, which would bury a failure. */
const problemsIn = (document: unknown): string =>
  JSON.stringify(document, (key, value) => (['changes', 'inputs', 'ledger'].includes(key) ? undefined : value));

function applyCommands(layout: Placed): (readonly string[])[] {
  const { id, first = [], byHand = [id], removed = [] } = layout;
  const apply = isRelease(layout) ? ['upgrade', '--install', '--wait', 'shop'] : ['apply', '--server-side'];
  return [first, [...apply, ...byHand], removed.length > 0 ? ['delete', ...removed] : []].filter(
    ({ length }) => length,
  );
}

function configuration(layouts: readonly Placed[]): Files {
  const changes = layouts.map((layout) => ({
    id: layout.id,
    namespace: layout.namespace,
    kubeconfig: { secret: 'env://KUBECONFIG_TEST' },
    ...(isRelease(layout) && { adapter: 'helm', op: 'release', chart: layout.id, name: 'shop' }),
    ...layout.line,
  }));
  const environment = { stacks: {} };
  return {
    '.gitignore': '.lockkeeper\n',
    'release.plan.yaml': JSON.stringify({ version: 1, changes }),
    'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: environment, production: environment } }),
  };
}
