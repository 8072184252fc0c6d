import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import type { StackPlan, ToolOutcome, ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import { type Cluster, testCluster, uniqueName } from '../../../../test/support/kubernetes/cluster.ts';
import { type JobFixture, openJobFixture, patientTimeoutMs, workOn } from '../../job.fixture.ts';

interface Options {
  readonly files?: Readonly<Record<string, string>>;
  readonly line?: Partial<ClusterWork>;
  readonly work?: Partial<ToolWork>;
  readonly meanwhile?: Parameters<JobFixture['job']>[1];
  /** The job loses the answer to this write, counted from 1, and reaches the cluster no more. */
  readonly diesAtWrite?: number;
  /** A script that the job runs in place of kubectl. Its folder is the first on the PATH. */
  readonly kubectl?: string;
}

type Outcome<Did> = Extract<ToolOutcome, { did: Did }>;

/** Real jobs for the folder `k8s`, in a namespace of its own that does not exist yet. */
interface LineFixture {
  readonly cluster: Cluster;
  readonly namespace: string;
  /** Plans and applies in one job, unless `work.do` says otherwise. */
  run(objects: readonly object[], options?: Options): Promise<ToolOutcome>;
  /** These throw unless the job ends that way. */
  plan(objects: readonly object[], options?: Options): Promise<StackPlan>;
  apply(objects: readonly object[], options?: Options): Promise<Outcome<'applied'>>;
  fail(objects: readonly object[], options?: Options): Promise<Outcome<'failed'>>;
  destroy(options?: Options): Promise<Outcome<'applied'>>;
  /** The options with which a job applies this saved plan. */
  approve(plan: StackPlan): Promise<Options>;
  path(resource?: string, group?: string): string;
  names(resource: string, group?: string): Promise<string[]>;
}

export const object = (type: string, name: string, rest: object = {}, metadata: object = {}): object => ({
  apiVersion: type.slice(0, type.lastIndexOf('/')),
  kind: type.slice(type.lastIndexOf('/') + 1),
  metadata: { name, ...metadata },
  ...rest,
});

export const configMap = (name: string, data: object = {}): object => object('v1/ConfigMap', name, { data });

export function workload(kind: string, name: string, image: string, spec: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image }] } };
  return object(`apps/v1/${kind}`, name, { spec: { selector: { matchLabels: labels }, template, ...spec } });
}

/** Each change as its actions, type and name. */
export const summary = ({ changes }: Pick<StackPlan, 'changes'>): string[] =>
  changes.map(({ actions, type, address }) => `${actions} ${type} ${address.split('/').at(-1)}`);

const dyingKubectl = (folder: string, writes: number): string => `#!/bin/sh
PATH=\${PATH#*:}
touch ${folder}/writes
[ "$(wc -l < ${folder}/writes)" -ge ${writes} ] && exit 137
case "$*" in
  *--dry-run*) ;;
  create*|replace*|apply*|delete*|patch*) echo >> ${folder}/writes ;;
esac
[ "$(wc -l < ${folder}/writes)" -lt ${writes} ] && exec kubectl "$@"
kubectl "$@" > /dev/null
exit 137
`;

export async function openLineFixture(): Promise<LineFixture> {
  const [cluster, jobs, namespace] = [await testCluster(), openJobFixture(), uniqueName('manifests')];
  const path = (resource = '', group = 'api/v1'): string => `/${group}/namespaces/${namespace}/${resource}`;

  function programsOf({ kubectl, diesAtWrite }: Options): string[] {
    const folder = join(jobs.folder, 'programs');
    const script = diesAtWrite === undefined ? kubectl : dyingKubectl(folder, diesAtWrite);
    if (script === undefined) return [];
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    writeFileSync(join(folder, 'kubectl'), script, { mode: 0o755 });
    return [folder];
  }

  const run: LineFixture['run'] = async (objects, options = {}) => {
    const { files, line, work, meanwhile } = options;
    const source = await jobs.source(files ?? { 'k8s/all.yaml': objects.map((one) => stringify(one)).join('---\n') });
    const own: ClusterWork = {
      ...{ access: { kubeconfig: cluster.kubeconfig }, namespace, name: 'shop', manifests: 'k8s' },
      ...{ timeoutMs: patientTimeoutMs, waits: true, createsNamespace: true, deletesCrds: false, deletesVolumes: true },
      ...{ adopts: false, isProtected: false, reconciles: false, ...line },
    };
    const root = { path: '.', name: `${own.namespace}/${own.name}`, varFiles: [] };
    const all = workOn(source, { tool: 'kubectl', do: 'plan-and-apply', root, cluster: own, ...work });
    return jobs.job(all, meanwhile, { programs: programsOf(options) });
  };

  async function ending<Did>(did: Did, ...job: Parameters<typeof run>): Promise<Outcome<Did>> {
    const outcome = await run(...job);
    if (outcome.did !== did) throw new Error(JSON.stringify(outcome, undefined, 1).slice(0, 4000));
    return outcome as Outcome<Did>;
  }

  const withWork = (options: Options | undefined, work: Partial<ToolWork>): Options => ({
    ...options,
    work: { ...options?.work, ...work },
  });

  return {
    ...{ cluster, namespace, run, path },
    plan: async (objects, options) =>
      (await ending('planned' as const, objects, withWork(options, { do: 'plan' }))).plan,
    apply: (objects, options) => ending('applied' as const, objects, options),
    fail: (objects, options) => ending('failed' as const, objects, options),
    destroy: (options) => ending('applied' as const, [], withWork(options, { destroys: true })),
    async approve(plan) {
      const approved = {
        plan: await jobs.saved(plan),
        changes: plan.changes,
        ...(plan.state && { state: plan.state }),
      };
      return { work: { do: 'apply', approved } };
    },
    names: async (resource, group) => (await cluster.api.list(path(resource, group))).map((one) => one.metadata.name),
  };
}
