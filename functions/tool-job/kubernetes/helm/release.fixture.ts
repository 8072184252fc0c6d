import { expect } from 'vitest';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import type { EncryptedObjectRef, StackPlan, ToolOutcome, ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import type { LiveObject } from '../../../../test/support/kubernetes/api.ts';
import { type Cluster, testCluster, uniqueName } from '../../../../test/support/kubernetes/cluster.ts';
import { type JobFixture, openJobFixture, patientTimeoutMs, workOn } from '../../job.fixture.ts';

type Files = Readonly<Record<string, string>>;

export interface Options {
  /** Templates of the chart in the folder `chart`, by name. */
  readonly templates?: Files;
  /** Other files of the commit. */
  readonly files?: Files;
  readonly values?: Readonly<Record<string, unknown>>;
  readonly line?: Partial<ClusterWork>;
  readonly work?: Partial<ToolWork>;
  readonly meanwhile?: Parameters<JobFixture['job']>[1];
  /** Folders that come first on the job's `PATH`. */
  readonly programs?: readonly string[];
}

/** Real jobs for the release `shop`, in a namespace of its own that does not exist yet. */
export interface ReleaseFixture {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly folder: string;
  /** Plans and applies in one job, unless `work.do` says otherwise. */
  run(options?: Options): Promise<ToolOutcome>;
  /** These throw unless the job succeeds. */
  plan(options?: Options): Promise<StackPlan>;
  release(options?: Options): Promise<Extract<ToolOutcome, { did: 'applied' }>>;
  applySaved(plan: StackPlan, options?: Options): Promise<ToolOutcome>;
  /** Runs Helm by hand in the namespace. */
  helm(...args: string[]): Promise<string>;
  /** The status of each revision. */
  history(): Promise<string[]>;
  path(resource: string, group?: string): string;
  data(configMap: string): Promise<Readonly<Record<string, string>> | undefined>;
}

export const configMap = (name: string, data = '{}', annotations = '{}'): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n  annotations: ${annotations}\ndata: ${data}\n`;

export const chartYaml = 'apiVersion: v2\nname: shop\nversion: 1.0.0\n';

export const colour = { settings: configMap('settings', '{ colour: "{{ .Values.colour }}" }') };
export const hookOn = (events: string): string => `{ helm.sh/hook: "${events}" }`;
export const stale = (why: string): object => ({ cause: 'state-moved', message: expect.stringContaining(why) });

/** Each change as its actions, type and name. */
export const summary = ({ changes }: Pick<StackPlan, 'changes'>): string[] =>
  changes.map(({ actions, type, address }) => `${actions} ${type} ${address.split('/').at(-1)}`);

export async function openReleaseFixture(defaults: Options = {}): Promise<ReleaseFixture> {
  const [cluster, jobs, namespace] = [await testCluster(), openJobFixture(), uniqueName('helm')];
  const path = (resource: string, group = 'api/v1'): string => `/${group}/namespaces/${namespace}/${resource}`;

  async function run(options: Options = {}): Promise<ToolOutcome> {
    const { templates = {}, files, values = {}, meanwhile, programs = [] } = { ...defaults, ...options };
    const source = await jobs.source({
      'chart/Chart.yaml': chartYaml,
      ...Object.fromEntries(Object.entries(templates).map(([name, text]) => [`chart/templates/${name}.yaml`, text])),
      ...files,
    });
    const line: ClusterWork = {
      ...{ access: { kubeconfig: cluster.kubeconfig }, namespace, name: 'shop', chart: { folder: 'chart' } },
      ...{
        timeoutMs: patientTimeoutMs,
        waits: false,
        createsNamespace: true,
        deletesCrds: false,
        deletesVolumes: true,
      },
      ...{ adopts: false, isProtected: false, reconciles: false, ...defaults.line, ...options.line },
    };
    const work = workOn(source, {
      tool: 'helm',
      do: 'plan-and-apply',
      root: { path: '.', name: `${namespace}/shop`, varFiles: [] },
      cluster: line,
      variables: Object.fromEntries(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value)])),
      structured: Object.fromEntries(Object.keys(values).map((name) => [name, { secrets: [] }])),
      ...defaults.work,
      ...options.work,
    });
    return jobs.job(work, meanwhile, { programs });
  }

  const stored = new Map<StackPlan, EncryptedObjectRef>();
  const unexpected = (outcome: ToolOutcome): Error => new Error(JSON.stringify(outcome, undefined, 1).slice(0, 4000));

  return {
    ...{ cluster, namespace, folder: jobs.folder, run, path },
    async plan(options) {
      const outcome = await run({ ...options, work: { ...options?.work, do: 'plan' } });
      if (outcome.did !== 'planned') throw unexpected(outcome);
      return outcome.plan;
    },
    async release(options) {
      const outcome = await run(options);
      if (outcome.did !== 'applied') throw unexpected(outcome);
      return outcome;
    },
    async applySaved(plan, options) {
      const saved = stored.get(plan) ?? (await jobs.saved(plan));
      stored.set(plan, saved);
      const approved = {
        plan: saved,
        changes: plan.changes,
        ...(plan.state && { state: plan.state }),
      };
      return run({ ...options, work: { do: 'apply', approved, generatedBy: approved.plan, ...options?.work } });
    },
    helm: (...args) => cluster.helm([...args, `--namespace=${namespace}`]),
    async history() {
      const labels = (await cluster.api.list(path('secrets?labelSelector=name%3Dshop'))).map(
        ({ metadata }) => metadata.labels ?? {},
      );
      return labels
        .sort((one, other) => Number(one['version']) - Number(other['version']))
        .map((one) => `${one['status']}`);
    },
    data: async (name) =>
      (await cluster.api.get<LiveObject & { data: Record<string, string> }>(path(`configmaps/${name}`)))?.data,
  };
}
