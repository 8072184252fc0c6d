/** Runs large plans on the local emulator and counts their requests. */
import { createHash } from 'node:crypto';
import { localTiming } from '../../../../infra/constructs/timing.ts';
import { demo } from '../../../../infra/simulator/seed.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { sqs } from '../../../../shared/platform/aws/aws-clients.ts';
import { sqsQueues } from '../../../../shared/platform/aws/sqs-queues.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { ulids } from '../../../../shared/platform/ids.ts';
import { createRun } from '../../../../shared/store/runs/create-run.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../../../e2e/harness/harness.ts';

/** Counts by operation, such as `dynamodb.PutItem`. Excludes polling by event source mappings. */
export type Requests = Readonly<Record<string, number>>;

export interface Measured {
  readonly status: string;
  readonly requests: Requests;
  /** Total requests to the provider simulator. */
  readonly providerCalls: number;
}

export interface Bench {
  /** Runs a plan of `lines` lines to its end. */
  run(intent: 'plan' | 'apply' | 'destroy', lines: number, scope: string, provider?: Line): Promise<Measured>;
  readonly harness: EmulatorHarness;
  stop(): Promise<void>;
}

/** Line templates with one resource each. */
export type Line = keyof typeof lineOf;

const lineOf = {
  'neon.branch': (at: number, scope: string) => `  - { id: l${at}, adapter: neon, op: branch, name: ${scope}-${at} }`,
  'clerk.redirect_allow': (at: number, scope: string) =>
    `  - { id: l${at}, adapter: clerk, op: redirect_allow, url: "https://${scope}-${at}.example/cb" }`,
  'vercel.env': (at: number, scope: string) =>
    `  - { id: l${at}, adapter: vercel, op: env, target: preview, branch: ${scope}, values: { V${at}: x } }`,
};

const providers = `providers: { neon: { project: ${demo.neonProject} }, vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} } }`;

const concurrency = 20;
const pollMs = 500;

export async function openBench(): Promise<Bench> {
  const harness = await openEmulatorHarness({
    captureStdout: false,
    timing: localTiming,
    template: (template) => withConcurrency(template, concurrency),
  });
  const { emulator } = harness;
  const variables = emulator.functionEnvironment('run-controller');
  const { table } = harness;
  const queues = sqsQueues({
    client: sqs(emulator.environment),
    control: variables['CONTROL_QUEUE_URL'] as string,
    lines: variables['LINES_QUEUE_URL'] as string,
    clock: systemClock,
  });
  const world = { table, queues, clock: systemClock, ids: ulids() };

  const run = async (
    intent: 'plan' | 'apply' | 'destroy',
    lines: number,
    scope: string,
    provider: Line = 'neon.branch',
  ): Promise<Measured> => {
    const object = await putPlan(harness, planOf(lines, scope, provider));
    await emulator.resetCounts();
    const earlier = harness.sim.requests().length;
    const id = await createRun(world, ulids().fresh(), {
      purpose: { name: intent },
      repository: { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' },
      plan: { name: 'main', path: 'release.plan.yaml', object },
      environment: 'preview',
      scope,
      commit: demo.mainCommit,
      branch: scope,
      options: { busy: 'fail' },
    });
    const ended = await settled(harness, id);
    await emulator.idle({ withinMs: 300_000 });
    const counts = await emulator.counts();
    const providerCalls = harness.sim.requests().length - earlier;
    return { status: ended.outcome ?? 'none', requests: counts['functions'] ?? {}, providerCalls };
  };
  return { run, harness, stop: () => harness.stop() };
}

async function settled(harness: EmulatorHarness, id: string): Promise<Run> {
  for (;;) {
    const run = await readRun(harness.table, id);
    if (run && (run.phase === 'done' || run.phase === 'waiting')) return run;
    await systemClock.sleep(pollMs);
  }
}

async function putPlan(harness: EmulatorHarness, plan: string): Promise<string> {
  const key = `plans/${createHash('sha256').update(plan).digest('hex')}.yaml`;
  await harness.objects.put(key, plan, { ifAbsent: true });
  return key;
}

function planOf(lines: number, scope: string, provider: Line): string {
  return [
    'version: 1',
    providers,
    'changes:',
    ...Array.from({ length: lines }, (_, at) => lineOf[provider](at, scope)),
    '',
  ].join('\n');
}

type Template = Parameters<NonNullable<NonNullable<Parameters<typeof openEmulatorHarness>[0]>['template']>>[0];

/** Overrides the line worker's concurrency in the template. */
function withConcurrency(template: Template, maximum: number): Template {
  const worker = Object.entries(template.Resources).find(
    ([, resource]) => resource.Metadata?.['lockkeeper:entry'] === 'line-worker',
  )?.[0];
  const resources = Object.entries(template.Resources).map(([id, resource]) => {
    const reads =
      resource.Type === 'AWS::Lambda::EventSourceMapping' &&
      JSON.stringify(resource.Properties?.['FunctionName']).includes(`"${worker}"`);
    return [
      id,
      reads
        ? { ...resource, Properties: { ...resource.Properties, ScalingConfig: { MaximumConcurrency: maximum } } }
        : resource,
    ];
  });
  return { ...template, Resources: Object.fromEntries(resources) };
}
