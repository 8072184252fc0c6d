/**
 * A process that plays each scenario it is sent with the harness and product around it, and answers with what happened.
 * It judges nothing. It also runs in the tree of 0.3.0, so it imports from the product only through public-json.ts.
 */
import type { SimState } from '../../../../infra/simulator/registry/state.ts';
import { createFixture, type ScenarioFixture } from '../../../scenarios/fixture.ts';
import { runStatus } from '../../../scenarios/observed.ts';
import type { Step } from '../../../scenarios/options.ts';
import { type CheckedSteps, checkedSteps } from '../../../scenarios/play.ts';
import { scenarioSchema } from '../../../scenarios/scenario.ts';
import { openCloud } from '../../../support/harness/cloud.ts';
import { commandJson, reportJson } from './public-json.ts';

export interface RecordingRequest {
  readonly scenario: unknown;
  /** The folder with the files that its commands read. */
  readonly recordings: string;
}

export interface RecordedStep {
  readonly exit?: number | undefined;
  readonly http?: number | undefined;
  readonly json?: unknown;
  readonly runs: readonly { readonly name: string; readonly status: string | undefined; readonly report: unknown }[];
  readonly events: readonly unknown[];
  readonly writes: readonly string[];
  readonly jobs: readonly string[];
  readonly commands: readonly string[];
  readonly checks: readonly { readonly name: string; readonly sha: string; readonly result: string }[];
  /** The targets that changed in this step. */
  readonly targets: Readonly<Record<string, unknown>>;
  /** The harness's own complaints, such as a broken invariant or a fault that was never triggered. */
  readonly wrong: readonly string[];
}

export interface Recording {
  /** The targets before the first step. */
  readonly targets: Readonly<Record<string, unknown>>;
  readonly steps: readonly RecordedStep[];
  /** Why the next step could not be played. */
  readonly error?: string;
  readonly source: SimState['source'];
  readonly commits: readonly string[];
}

const cloud = await openCloud('direct');

const asJson = (_key: string, value: unknown): unknown =>
  value instanceof Map ? Object.fromEntries(value) : value instanceof Set ? [...value] : value;

/** Returns a function that reads the targets that have changed since its last call. */
function watchTargets({ house }: ScenarioFixture): () => Record<string, unknown> {
  const last = new Map<string, string>();
  return () => {
    const { github: _github, slack: _slack, source: _source, format: _format, ...providers } = house.sim.state();
    const changed: Record<string, unknown> = {};
    const targets = { ...providers, stacks: house.stacks.states, clusters: house.clusters.all };
    for (const [name, state] of Object.entries(targets)) {
      const text = JSON.stringify(state, asJson);
      if (last.get(name) !== text) changed[name] = JSON.parse(text);
      last.set(name, text);
    }
    return changed;
  };
}

async function recordStep(
  fixture: ScenarioFixture,
  checked: CheckedSteps,
  step: Step,
): Promise<Omit<RecordedStep, 'targets'>> {
  const { house } = fixture;
  const jobsBefore = house.stacks.jobs().length;
  const { seen, wrong } = await checked.play({ ...step, except: { ...step.except, advice: 'It is wording.' } });
  return {
    exit: seen.outcome.exit,
    http: seen.outcome.http,
    json: commandJson(seen.outcome),
    runs: seen.runs.map((run) => {
      const report = house.report(run.id);
      const name = `${run.kind} ${run.environment} ${run.scope}`;
      return { name, status: runStatus(run), report: report && reportJson(report) };
    }),
    events: seen.log.split('\n').flatMap((line) => (line.startsWith('{"announced":') ? [JSON.parse(line)] : [])),
    writes: seen.writes.map(({ provider, method, path }) => `${provider} ${method} ${path}`),
    jobs: house.stacks.jobs().slice(jobsBefore),
    commands: seen.ran,
    checks: house.sim
      .stateOf('github')
      .repositories.flatMap(({ checks }) => checks)
      .map(({ name, sha, conclusion, status }) => ({ name, sha, result: conclusion ?? status })),
    wrong,
  };
}

async function record({ scenario, recordings }: RecordingRequest): Promise<Recording> {
  const steps: RecordedStep[] = [];
  const recorded = { targets: {}, steps, commits: [] as string[] };
  try {
    const fixture = Object.assign(createFixture(cloud, scenarioSchema.parse(scenario)), { recordings });
    const [checked, changedTargets] = [checkedSteps(fixture), watchTargets(fixture)];
    Object.assign(recorded, { targets: changedTargets(), commits: fixture.commits });
    for (const step of fixture.scenario.steps) {
      steps.push({ ...(await recordStep(fixture, checked, step)), targets: changedTargets() });
    }
    return { ...recorded, source: cloud.sim.stateOf('source') };
  } catch (error) {
    return { ...recorded, source: cloud.sim.stateOf('source'), error: String(error) };
  }
}

process.on('message', async (request: RecordingRequest) => process.send?.(await record(request)));
process.on('disconnect', () => process.exit());
