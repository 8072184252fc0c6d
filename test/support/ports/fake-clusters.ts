/** In-memory clusters with a driver that makes one ConfigMap per value. The real job of a stack runs it. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { unpackSource } from '../../../functions/tool-job/checkout/source.ts';
import { ToolFailed } from '../../../functions/tool-job/diagnostics/tool-failed.ts';
import { createToolLog } from '../../../functions/tool-job/diagnostics/tool-log.ts';
import {
  type ApplyResult,
  readerContext,
  type StackContext,
  type StackDriver,
} from '../../../functions/tool-job/stack/driver.ts';
import { stackJob } from '../../../functions/tool-job/stack/stack-job.ts';
import type { DriftFields } from '../../../shared/drift/format/record.ts';
import { attributesOf } from '../../../shared/drift/readers/parsing/disclose.ts';
import { decryptObject } from '../../../shared/iac/jobs/encrypted-object.ts';
import { releaseLocation } from '../../../shared/iac/kubernetes/limits.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { ClusterWork } from '../../../shared/model/iac/cluster-work.ts';
import { type StateFacts, sampleResources } from '../../../shared/model/iac/state-facts.ts';
import type { StackChange, StackPlan, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import type { MemoryObjects } from './memory-objects.ts';
import type { MemoryToolRunner } from './memory-tool-runner.ts';

type Values = Record<string, string>;

export interface FakeRelease {
  readonly lineage: string;
  /** The values of each revision, oldest first. */
  readonly revisions: Values[];
  live: Values;
}

interface FakeCluster {
  uid: string;
  token: string;
  /** By `<namespace>/<name>`. */
  readonly releases: Map<string, FakeRelease>;
  /** Names of ConfigMaps that exist and belong to no release. */
  readonly loose: Set<string>;
  /** A saved plan names no revision, as with manifests, so equal values give an equal digest. */
  plansByContent?: true;
}

export const fakeKubeconfig = (host: string, token = 'CANARY-token'): string =>
  JSON.stringify({
    'current-context': 'it',
    contexts: [{ name: 'it', context: { cluster: 'it', user: 'it' } }],
    clusters: [{ name: 'it', cluster: { server: `https://${host}` } }],
    users: [{ name: 'it', user: { token } }],
  });

/** A value that makes the release time out after it has written its revision. */
export const neverReady = 'never-ready';

export interface FakeClusters {
  /** By host, made on first use. */
  readonly all: Map<string, FakeCluster>;
  at(host: string): FakeCluster;
}

/** Wraps the runner's tool, so call it after `fakeStacks`. */
export function fakeClusters(bucket: Pick<MemoryObjects, 'bodies'>, runner: MemoryToolRunner): FakeClusters {
  const all = new Map<string, FakeCluster>();
  let installs = 0;
  function at(host: string): FakeCluster {
    const found = all.get(host) ?? { uid: host, token: 'CANARY-token', releases: new Map(), loose: new Set() };
    all.set(host, found);
    return found;
  }
  function signIn({ access }: ClusterWork): FakeCluster {
    if ('eks' in access) return at(access.eks.cluster);
    const { clusters, users } = JSON.parse(access.kubeconfig);
    const cluster = at(new URL(clusters[0].cluster.server).host);
    if (cluster.token === users[0].user.token) return cluster;
    throw new ToolFailed({ cause: 'bad-credentials', message: 'The cluster rejects the credential.' });
  }
  const open = (work: ToolWork): StackDriver =>
    driverOf(work, signIn(work.cluster as ClusterWork), () => `install ${++installs}`);
  const { tool } = runner;
  runner.tool = (work, step) => (work.cluster ? runJob(bucket, work, open) : tool(work, step));
  return { all, at };
}

async function runJob(
  bucket: Pick<MemoryObjects, 'bodies'>,
  work: ToolWork,
  open: (work: ToolWork) => StackDriver,
): Promise<ToolOutcome> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-cluster-'));
  const source = join(folder, 'source');
  const load = async (object: ToolWork['source']) => decryptObject(bucket.bodies(object.object).at(-1) ?? '', object);
  const envelope: { format: 1; toolOutput: string; observed?: StateFacts | undefined } = { format: 1, toolOutput: '' };
  try {
    const result = await stackJob({ open: () => open(work) }).run({
      work,
      source,
      folder,
      home: folder,
      path: () => '',
      inherited: {},
      machine: 'persistent',
      began: '2026-01-01T00:00:00Z',
      ending: new AbortController().signal,
      log: createToolLog(work),
      install: undefined,
      load,
      checkOut: async () => unpackSource(await load(work.source), source),
      runIn: () => () => Promise.reject(new Error('The fake runs no program.')),
      observe: (facts) => void Object.assign(envelope, { observed: facts }),
      ask: async () => undefined,
      sleep: async () => undefined,
      warn: () => undefined,
    });
    return { ...envelope, ...result } as ToolOutcome;
  } catch (error) {
    if (error instanceof ToolFailed) return { ...envelope, ...error.failure } as ToolOutcome;
    throw error;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function driverOf(work: ToolWork, cluster: FakeCluster, newLineage: () => string): StackDriver {
  const { namespace, name, deletesVolumes } = work.cluster as ClusterWork;
  const key = `${namespace}/${name}`;
  const addressOf = (value: string): string => `ConfigMap/${namespace}/${value}`;
  const wanted: Values = work.destroys
    ? {}
    : Object.fromEntries(Object.entries(work.variables).map(([one, value]) => [one, String(value)]));
  const kept =
    work.destroys && !deletesVolumes
      ? [{ address: `PersistentVolumeClaim/${namespace}/data`, reason: 'the environment is protected' }]
      : [];
  function current(): Pick<StackPlan, 'state' | 'outputs'> {
    const release = cluster.releases.get(key);
    if (!release) return { outputs: {} };
    const state = { lineage: release.lineage, serial: release.revisions.length };
    const values = { namespace, revision: state.serial, 'service.web': `web.${namespace}.svc` };
    return {
      state,
      outputs: Object.fromEntries(Object.entries(values).map(([one, value]) => [one, { value, sensitive: false }])),
    };
  }
  const resources = (): string[] => {
    const release = cluster.releases.get(key);
    return release ? [`Release/${key}`, ...Object.keys(release.live).map(addressOf)] : [];
  };
  function changesTo(values: Values): StackChange[] {
    const release = cluster.releases.get(key);
    const live = release?.live ?? {};
    return Object.keys({ ...live, ...values }).flatMap((one): StackChange[] => {
      if (live[one] === values[one]) return [];
      const action = cluster.loose.has(one) ? 'import' : one in live ? (one in values ? 'update' : 'delete') : 'create';
      const after = { key: 'fake', mac: sha256(values[one] ?? '') };
      return [
        {
          address: addressOf(one),
          type: 'ConfigMap',
          actions: [action],
          paths: ['data.value'],
          after,
          ...(!release && { unvalidated: true }),
          ...(one in values && release?.revisions.at(-1)?.[one] === values[one] && { putsBack: true }),
        },
      ];
    });
  }
  function drift(): DriftFields[] {
    const release = cluster.releases.get(key);
    return Object.entries(release?.revisions.at(-1) ?? {}).map(([one, value]) => {
      const live = release?.live[one];
      const status = live === undefined ? 'missing' : live === value || live === wanted[one] ? 'in-sync' : 'drifted';
      const about = {
        member: name,
        engine: 'kubernetes',
        read: 'plan',
        node: null,
        observedAt: '2026-01-01T00:00:00Z',
      } as const;
      return {
        ...about,
        address: addressOf(one),
        status,
        ...(status === 'drifted' && {
          attributes: attributesOf(
            [{ segments: ['data', 'value'], before: value, after: live }],
            'ConfigMap',
            readerContext({ work, began: about.observedAt } as StackContext),
          ),
        }),
      };
    });
  }
  function write(values: Values): ApplyResult {
    const changes = changesTo(values);
    const { lineage = newLineage(), revisions = [] } = cluster.releases.get(key) ?? {};
    if (work.destroys) cluster.releases.delete(key);
    else if (changes.length > 0)
      cluster.releases.set(key, { lineage, revisions: [...revisions, values], live: { ...values } });
    for (const one of Object.keys(values)) cluster.loose.delete(one);
    const { state } = current();
    if (Object.values(values).includes(neverReady))
      throw new ToolFailed({
        cause: 'not-ready',
        message: 'The release did not become ready.',
        ...(state && { state }),
      });
    return { changes, differs: [], resources: resources(), kept, ...current() };
  }
  return {
    version: async () => '4.2.0',
    prepare: async () => undefined,
    readState: async () => ({
      location: releaseLocation(cluster.uid, namespace, name),
      ...current().state,
      ...sampleResources(resources().map((address) => ({ address, ids: [address], provider: 'kubernetes' }))),
    }),
    async plan(version) {
      const bytes = Buffer.from(JSON.stringify([cluster.uid, wanted, cluster.plansByContent ?? current().state]));
      return {
        changes: changesTo(wanted),
        drift: drift(),
        saved: { bytes: bytes.toString('base64'), sha256: sha256(bytes) },
        unvalidated: 'the namespace does not exist yet',
        hooks: [{ address: `Job.batch/${namespace}/migrate`, events: ['pre-install', 'pre-upgrade'] }],
        kept,
        version,
        ...current(),
      };
    },
    async apply({ file, state }) {
      if (state?.serial !== current().state?.serial)
        throw new ToolFailed({ cause: 'state-moved', message: 'The release has a newer revision.' });
      return write(file === undefined ? wanted : JSON.parse(readFileSync(file, 'utf8'))[1]);
    },
    leaveAsIs: async () => ({ changes: [], differs: [], resources: resources(), kept, ...current() }),
    restore: async ({ serial }) => write(cluster.releases.get(key)?.revisions[serial - 1] ?? {}),
  };
}
