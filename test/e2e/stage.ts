import { latestChecks } from '../../infra/simulator/github/checks.ts';
import type { Delivery } from '../../infra/simulator/github/deliver.ts';
import type { CheckRun, Comment } from '../../infra/simulator/github/state.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { RuleInput } from '../../infra/simulator/wire/rule.ts';
import type { Template } from '../../infra/template.ts';
import type { DriftItem } from '../../shared/model/ledger/drift.ts';
import type { Entry } from '../../shared/model/ledger/entry.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import type { Run, RunLine } from '../../shared/model/run/run.ts';
import { sqs } from '../../shared/platform/aws/aws-clients.ts';
import { sqsQueues } from '../../shared/platform/aws/sqs-queues.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { type Lease, readLease } from '../../shared/store/lease/lease.ts';
import { type Head, readHead } from '../../shared/store/ledger/head.ts';
import { readLedger } from '../../shared/store/ledger/ledger-line.ts';
import { readRunLines } from '../../shared/store/runs/run-store.ts';
import { scopeKey } from '../../shared/table/keys.ts';
import { functionOf, idOf, ofType } from '../support/template/reading.ts';
import { type House, type HouseOptions, openHouse, rests } from './house.ts';
import { captureLogs, type Logs } from './sinks.ts';
import { advanceUntil, until, untilWaiting } from './until.ts';

export { until };

/** A house with its log lines caught, and the moves the race, crash and drift tests share. */
export interface Stage extends House {
  readonly logs: Logs;
  readonly template: Template;
}

export async function openStage(options: HouseOptions = {}): Promise<Stage> {
  const logs = captureLogs();
  let used: Template | undefined;
  const template = (made: Template) => {
    used = options.template ? options.template(made) : made;
    return used;
  };
  const house = await openHouse({
    ...options,
    template,
    log: (text, error) => logs.note(`${text} ${error instanceof Error ? error.stack : String(error ?? '')}`),
  });
  const stop = async () => {
    await house.stop();
    logs.restore();
  };
  return { ...house, logs, template: used as unknown as Template, stop };
}

/** A pull request in the demo repository. Its resources are named after its branch, so that tests can share a harness. */
export interface Pull {
  readonly number: number;
  readonly branch: string;
  readonly sha: string;
}

const providers = `providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
`;

/** Builds a plan file from already indented lines. */
export const planOf = (...lines: string[]): string => `version: 1\n${providers}changes:\n${lines.join('')}`;

/** Three lines that run in sequence: a branch, variables and a redirect. */
export const chain = (name: string): string => planOf(db(name), env(name), callback(name, '[env]'));

export const db = (name: string): string => `  - { id: db, adapter: neon, op: branch, name: ${name} }\n`;
export const env = (name: string, mode = 'preview'): string =>
  `  - { id: env, adapter: vercel, op: env, branch: ${name}, values: { DATABASE_URL: { from: db.connection_string }, APP_MODE: ${mode} } }\n`;
export const callback = (name: string, after = '[]'): string =>
  `  - { id: callback, adapter: clerk, op: redirect_allow, url: 'https://${name}.acme.example/cb', depends_on: ${after} }\n`;

/** Pushes a branch and opens a pull request, without delivering a webhook. */
export function openPull(stage: House, branch: string, plan: string | null): Pull {
  stage.sim.control.edit('github.push', { branch, files: plan === null ? { 'notes.md': branch } : { 'release.plan.yaml': plan } });
  const { number, sha } = stage.sim.control.edit('github.open', { branch });
  return { number, branch, sha };
}

/** Pushes another commit. A `null` plan deletes the plan file. */
export function pushTo(stage: House, pull: Pull, plan: string | null, more: Record<string, string> = {}): Pull {
  const { sha } = stage.sim.control.edit('github.push', { branch: pull.branch, files: { 'release.plan.yaml': plan, ...more } });
  return { ...pull, sha };
}

export const deliverPull = (stage: House, pull: Pull, action: 'opened' | 'reopened' | 'closed'): Promise<Delivery> =>
  stage.sim.control.deliver(stage.webhookUrl, stage.sim.control.webhook(`pull_request.${action}`, { number: pull.number }), stage.webhookSecret);

export const deliverPush = (stage: House, pull: Pull, before: string): Promise<Delivery> =>
  stage.sim.control.deliver(stage.webhookUrl, stage.sim.control.webhook('pull_request.synchronize', { number: pull.number, before }), stage.webhookSecret);

/** Opens a pull request and waits until its run is paused or finished. */
export async function openAndRun(stage: House, branch: string, plan: string): Promise<{ pull: Pull; run: Run }> {
  const pull = openPull(stage, branch, plan);
  await deliverPull(stage, pull, 'opened');
  return { pull, run: await givenBack(stage, pull, await stage.runOf(pull.sha)) };
}

/** Pushes and waits for the new commit's run. */
export async function pushAndRun(
  stage: House,
  pull: Pull,
  plan: string | null,
  more?: Record<string, string>,
  withinMs?: number,
): Promise<{ pull: Pull; run: Run }> {
  const next = pushTo(stage, pull, plan, more);
  await deliverPush(stage, next, pull.sha);
  return { pull: next, run: await givenBack(stage, next, await stage.runOf(next.sha, rests, withinMs)) };
}

/** Closes the pull request and waits for the end of its destroy. */
export async function closeAndRun(stage: House, pull: Pull, withinMs?: number): Promise<Run> {
  stage.sim.control.edit('github.close', { number: pull.number });
  await deliverPull(stage, pull, 'closed');
  return givenBack(stage, pull, await stage.runOf(pull.sha, (run) => run.kind === 'destroy' && rests(run), withinMs));
}

/** Waits until the run has released its lease, which happens after it is marked finished. */
export function givenBack(stage: House, pull: Pull, run: Run): Promise<Run> {
  const look = async () => {
    const lease = await readLease(leaseWorld(stage), scopeOf(pull));
    return lease?.holder === run.id && !lease.released ? undefined : run;
  };
  return advanceUntil(stage.stack, `the release by run ${run.id}`, look);
}

export const scopeOf = (pull: Pull): string =>
  scopeKey({ repository: String(demo.repositoryId), plan: 'main', environment: 'preview', scope: `pr-${pull.number}` });

/** A pull request's recorded and live state. */
export interface Standing {
  readonly lease: Lease | undefined;
  readonly head: Head | undefined;
  readonly entries: readonly Entry[];
  readonly runs: readonly Run[];
  readonly branches: readonly string[];
  /** Names of the branch's own variables, sorted. */
  readonly variables: readonly string[];
  readonly redirects: readonly string[];
  readonly comments: readonly Comment[];
  readonly checks: readonly CheckRun[];
}

export async function standing(stage: House, pull: Pull): Promise<Standing> {
  const scope = scopeOf(pull);
  const world = leaseWorld(stage);
  const state = stage.sim.state();
  const repository = state.github.repositories[0];
  return {
    lease: await readLease(world, scope),
    head: await readHead(stage.table, scope),
    entries: (await readLedger(stage.table, scope)).flatMap((line) => line.entries),
    runs: await stage.runs({ scope: `pr-${pull.number}` }),
    branches: (state.neon.projects[0]?.branches ?? []).map((branch) => branch.name).filter((name) => name === pull.branch),
    variables: (state.vercel.projects[0]?.variables ?? [])
      .filter((variable) => variable.gitBranch === pull.branch)
      .map((variable) => variable.key)
      .sort(),
    redirects: state.clerk.redirects.map((redirect) => redirect.url).filter((url) => url.includes(`//${pull.branch}.`)),
    comments: (repository?.comments ?? []).filter((comment) => comment.issue === pull.number),
    checks: latestChecks(repository?.checks).filter((check) => check.sha === pull.sha && !isAfterMerge(check)),
  };
}

/** Whether a check is the merge preview. */
export const isAfterMerge = ({ name }: Pick<CheckRun, 'name'>): boolean => name.endsWith(' after merge');

/** The expected state after the `chain` plan is applied. */
export const whole = (name: string) => ({
  branches: [name],
  variables: ['APP_MODE', 'DATABASE_URL'],
  redirects: [`https://${name}.acme.example/cb`],
  lease: { released: true, waiters: [] },
});

export const leaseWorld = (stage: House) => ({ table: stage.table, ids: ulids(), clock: systemClock, timing: { leaseTtl: 900_000, skew: 0 } });

/** Write requests to Neon, Vercel and Clerk after the given request number. */
export const providerWrites = (stage: House, since = 0) => stage.sim.writes({ since }).filter((write) => write.provider !== 'github');

export function queuesOf(stage: House) {
  const { CONTROL_QUEUE_URL: control = '', LINES_QUEUE_URL: lines = '' } = stage.stack.functionEnvironment('run-controller');
  return sqsQueues({ client: sqs(stage.stack.environment), control, lines, clock: systemClock });
}

/** Logical id of the sweep schedule, for `fire`. */
export const scheduleOf = (stage: Stage): string => ofType(stage.template, 'AWS::Scheduler::Schedule')[0]?.[0] ?? '';

/** Logical id of the nightly schedule. */
export const nightOf = (stage: Stage): string => ofType(stage.template, 'AWS::Scheduler::Schedule')[1]?.[0] ?? '';

export async function reportOf(stage: House, run: Run): Promise<RunReport> {
  const object = run.report === undefined ? undefined : await stage.objects.get(run.report);
  if (!object) throw new Error(`run ${run.id} names no stored report: ${run.report}`);
  return JSON.parse(object.body) as RunReport;
}

/** Leaves out the resources that the fake cloud is seeded with, which a run reports as unmanaged. */
export const isManaged = ({ kind }: DriftItem): boolean => kind !== 'unmanaged';

export const linesOf = (stage: House, run: Run): Promise<RunLine[]> => readRunLines(stage.table, run.id);

/**
 * Calls `start` and waits until the simulator has killed the worker that sent the request `at`. Needs a single isolated worker, so that its
 * process id is known.
 */
export async function killedAt(stage: House, at: Pick<RuleInput, 'provider' | 'on'>, start: () => Promise<unknown> = async () => undefined): Promise<void> {
  await untilWaiting(stage.stack);
  await stage.stack.initialize('line-worker');
  const pid = stage.stack.pid('line-worker') as number;
  stage.sim.control.rule({ ...at, kill: pid });
  await start();
  await advanceUntil(stage.stack, `the death of the worker at ${at.on}`, () => isGone(pid) || undefined);
}

function isGone(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch {
    return true;
  }
}

/** Waits until a pull request has at least `count` runs, all paused or finished. */
export const runsAtRest = (stage: House, pull: Pull, count: number, withinMs?: number): Promise<readonly Run[]> =>
  advanceUntil(
    stage.stack,
    `${count} runs of pull request ${pull.number} to pause or finish`,
    async (working) => {
      if (working) return undefined;
      const runs = await stage.runs({ scope: `pr-${pull.number}` });
      return runs.length >= count && runs.every(rests) ? runs : undefined;
    },
    withinMs,
  );

/** Changes a template resource's properties, selected by type and logical id prefix. */
export function withProperties(template: Template, type: string, name: string, change: (properties: Readonly<Record<string, unknown>>) => object): Template {
  const id = idOf(template, type, name);
  const resource = template.Resources[id] as Template['Resources'][string];
  const properties = resource.Properties ?? {};
  return { ...template, Resources: { ...template.Resources, [id]: { ...resource, Properties: { ...properties, ...change(properties) } } } } as Template;
}

/** Sets variables of the function behind an entry point. */
export function withVariables(template: Template, entry: string, variables: Readonly<Record<string, string>>): Template {
  const { id, properties } = functionOf(template, entry);
  const resource = template.Resources[id] as Template['Resources'][string];
  const environment = { Variables: { ...properties.Environment.Variables, ...variables } };
  return { ...template, Resources: { ...template.Resources, [id]: { ...resource, Properties: { ...resource.Properties, Environment: environment } } } };
}
