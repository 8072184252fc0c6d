/** The hosts that histories run on, each with the histories that suit it. */

import type { OpenHost } from './hosts/host.ts';
import type { Profile } from './model/generate.ts';
import type { Line } from './model/lines.ts';

export interface Variant {
  readonly profile: Profile;
  readonly open: OpenHost;
}

export type VariantName =
  | 'installation'
  | 'previews'
  | 'replacements'
  | 'gates'
  | 'checks'
  | 'rollbacks'
  | 'drift'
  | 'driftCli'
  | 'driftPostgres'
  | 'releases'
  | 'services'
  | 'migrations'
  | 'gatedMigrations'
  | 'outsideSql'
  | 'skipped'
  | 'lagging'
  | 'rolledBack'
  | 'aws'
  | 'http'
  | 'cli'
  | 'postgres'
  | 'cluster'
  | 'tofu';

const providerKinds: Profile['kinds'] = [
  ['database'],
  ['variables'],
  ['database', 'variables'],
  ['database', 'variables'],
  ['password', 'variables'],
  ['database', 'password', 'variables'],
];

const openCli: OpenHost = async (...given) => (await import('./hosts/cli.ts')).openCli(...given);

const openOnPostgres: OpenHost = async (repositories, watcher) => {
  const server = await (await import('../../support/postgres/state-server.ts')).startStateServer();
  const host = await (await import('./hosts/cli.ts')).openCli(repositories, watcher, {
    stateUrl: await server.createDatabase(),
  });
  return { ...host, close: () => host.close().finally(server.close) };
};

const openOnCluster: OpenHost = async (repositories, watcher) => {
  const target = await (await import('./hosts/cluster.ts')).emptyCluster();
  return (await import('./hosts/cli.ts')).openCli(repositories, watcher, { target });
};

const migrationProfile = (more: Pick<Line, 'skipped' | 'lagging'>): Variant['profile'] => ({
  kinds: [['database', 'migration']],
  firstLines: [
    { kind: 'database', id: 'orders', name: 'orders' },
    { kind: 'migration', id: 'schema', value: 'one', from: ['orders'], ...more },
  ],
  length: 10,
  without: [
    'remove',
    'swap',
    'move',
    'mergePlan',
    'renamePlan',
    'movePlan',
    'forget',
    'prune',
    'destroy',
    'reopen',
    'advice',
  ],
});

/** The CLI has no dashboard and no schedule, and its host neither a fake tool nor trouble. */
const localDrift: Profile = {
  kinds: [['variables'], ['variables', 'variables']],
  length: 8,
  drift: true,
  without: ['tick', 'wait', 'trouble'],
};

export const variants: Readonly<Record<VariantName, Variant>> = {
  installation: {
    profile: {
      kinds: [...providerKinds, ['root'], ['root', 'database', 'variables'], ['command', 'variables']],
      length: 9,
    },
    open: async (...given) => (await import('./hosts/installation.ts')).openInstallation(...given),
  },
  /** An installation whose policy requires a label, expires previews and limits their number. */
  previews: {
    profile: { kinds: providerKinds, length: 14, previews: true },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation that misses the close of a pull request, whose branch then gets another. */
  replacements: {
    profile: {
      kinds: [['database', 'variables'], ['database', 'password', 'variables'], ['command', 'variables'], ['root']],
      firstLines: [{ kind: 'database', id: 'orders' }],
      length: 7,
      replacements: 20,
    },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation whose production has promotion, rules, a window or approval on pull requests, and several people. */
  gates: {
    profile: {
      kinds: [...Array(5).fill(['variables']), ...providerKinds.slice(1), ['root', 'command', 'variables']],
      length: 20,
      gated: true,
      rollbacks: 0.4,
      chores: ['plan', 'planMerge', 'exec', 'scan', 'listOrphans', 'previewRecovery', 'recover', 'handOver', 'retire'],
    },
    open: (...given) => variants.installation.open(...given),
  },
  /** The same, and every environment waits for a check that passes, fails and is re-run. */
  checks: {
    profile: {
      kinds: [['variables'], ['database', 'variables']],
      length: 20,
      gated: true,
      gates: { checks: true },
      rollbacks: 0.4,
      chores: ['scan'],
    },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation without gates that rolls back databases, passwords, variables, roots, commands and Helm releases. */
  rollbacks: {
    profile: {
      kinds: [
        ['database', 'password', 'variables'],
        ['root'],
        ['command'],
        ['release'],
        ['root', 'command', 'variables'],
      ],
      length: 12,
      rollbacks: 1,
      without: ['draft', 'close', 'reopen'],
    },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation with a dashboard, whose variables and stacks are edited by hand. */
  drift: {
    profile: {
      kinds: [['root'], ['variables'], ['root', 'root'], ['variables', 'variables'], ['root', 'variables']],
      length: 10,
      drift: true,
    },
    open: (...given) => variants.installation.open(...given),
  },
  driftCli: { profile: localDrift, open: openCli },
  driftPostgres: { profile: localDrift, open: openOnPostgres },
  /** An installation that releases to a cluster. */
  releases: {
    profile: { kinds: [['release'], ['release', 'database']], length: 9 },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation whose previews share an app. */
  services: {
    profile: { kinds: [['service']], length: 12, without: ['advice', 'only', 'lost'] },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation whose commits edit a migration. A line that leaves the ledger loses its history, so none does. */
  migrations: {
    profile: migrationProfile({}),
    open: (...given) => variants.installation.open(...given),
  },
  /** The same, with gates and a dashboard. */
  gatedMigrations: {
    profile: { ...migrationProfile({}), length: 24, gated: true, gates: { dashboard: true }, chores: ['scan'] },
    open: (...given) => variants.installation.open(...given),
  },
  /** The edited migration is one that the tool skips, so no database may be rebuilt. */
  skipped: {
    profile: migrationProfile({ skipped: 'silently' }),
    open: (...given) => variants.installation.open(...given),
  },
  /** Once edited, that migration fails and leaves nothing behind. */
  rolledBack: {
    profile: migrationProfile({ skipped: 'failing' }),
    open: (...given) => variants.installation.open(...given),
  },
  /** One of the database's schemas lacks a migration. */
  lagging: {
    profile: migrationProfile({ lagging: true }),
    open: (...given) => variants.installation.open(...given),
  },
  /** The edited SQL is in a folder that the line does not name. */
  outsideSql: {
    profile: migrationProfile({ skipped: 'outside' }),
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation that signs requests for parameters and CORS rules. */
  aws: {
    profile: { kinds: [['cors'], ['parameter', 'cors']], length: 9 },
    open: (...given) => variants.installation.open(...given),
  },
  /** An installation whose updates replace whole objects. */
  http: {
    profile: { kinds: [['hook'], ['hook', 'route']], length: 9 },
    open: (...given) => variants.installation.open(...given),
  },
  cli: { profile: { kinds: providerKinds, length: 8, chores: ['planMerge'] }, open: openCli },
  /** The CLI with its state in PostgreSQL, and a new clone for each command. */
  postgres: { profile: { kinds: providerKinds, length: 8, chores: ['cleanUp'] }, open: openOnPostgres },
  /** The CLI with real Helm and kubectl, on a real cluster. */
  cluster: { profile: { kinds: [['object']], length: 6 }, open: openOnCluster },
  /** The CLI with real OpenTofu. */
  tofu: { profile: { kinds: [['root']], length: 6 }, open: openCli },
};
