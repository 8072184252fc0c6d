/** Runs a scenario, checking expectations and invariants after each step. */

import { covers } from '../../infra/simulator/wire/glob.ts';
import { LockkeeperError } from '../../shared/errors/error.ts';
import { retryRun } from '../../shared/lifecycle/control/retry.ts';
import { dashboardRequestOf } from '../../shared/model/run/purpose/purpose.ts';
import type { ClockedCloud } from '../support/harness/cloud.ts';
import type { TableCall } from '../support/ports/memory-table.ts';
import { wrongAdvice } from './advice/check.ts';
import { watchMessages } from './advice/messages.ts';
import { checkExpectation } from './check-expectation.ts';
import { createFixture, type Outcome, type ScenarioFixture } from './fixture.ts';
import {
  brokenChains,
  changedByReplay,
  leftoverState,
  type Snapshot,
  snapshot,
  unmanagedChanges,
  wrongOrphans,
} from './invariants.ts';
import { leakScan } from './leaks.ts';
import { moves } from './moves.ts';
import { type Observed, observeStep, takeBaseline } from './observed.ts';
import type { Meanwhile, Scenario, Step } from './options.ts';
import { moveOf } from './scenario.ts';

/** @throws Error with the first failing step's differences and run report. */
export const play = (cloud: ClockedCloud, scenario: Scenario): Promise<void> => playOn(createFixture(cloud, scenario));

/** Like {@link play}, for a test that inspects the fixture afterwards. */
export async function playOn(fixture: ScenarioFixture): Promise<void> {
  const leaks = leakScan(fixture);
  const checked = checkedSteps(fixture);
  for (const [index, step] of fixture.scenario.steps.entries()) {
    const { seen, wrong } = await checked.play(step);
    const problems = [...wrong, ...leaks(step)];
    if (problems.length > 0) throw new Error(failureText(index, step, problems, seen, fixture));
  }
  const problems = await checked.finish();
  if (problems.length > 0)
    throw new Error(`A second apply was not a no-op:\n  ${problems.join('\n  ')}\n${logTail(fixture)}`);
}

/** Plays a scenario's steps with every check but the search for leaks. */
export interface CheckedSteps {
  play(step: Step): Promise<{ seen: Observed; wrong: readonly string[] }>;
  /** The check that follows the last step. */
  finish(): Promise<readonly string[]>;
}

export function checkedSteps(fixture: ScenarioFixture): CheckedSteps {
  const messages = watchMessages(fixture);
  let last: Observed | undefined;
  return {
    async play(step) {
      const sent = fixture.house.queues.sent.length;
      const { seen, wrong } = await playStep(fixture, step);
      const shown = messages(seen);
      const advice = step.except?.advice ? [] : shown.flatMap((message) => wrongAdvice(fixture, message));
      if (seen.run) last = seen;
      return { seen, wrong: [...wrong, ...advice, ...(await invariants(fixture, step, sent))] };
    },
    finish: async () =>
      fixture.scenario.steps.some((step) => step.except?.again) ? [] : checkSecondApply(fixture, last),
  };
}

export async function playStep(
  fixture: ScenarioFixture,
  step: Step,
): Promise<{ seen: Observed; wrong: readonly string[] }> {
  const { house } = fixture;
  if (step.on !== undefined) fixture.on = step.on;
  const rules = (step.chaos ?? []).map((rule) => house.sim.control.rule(rule));
  if (step.fault) injectFault(fixture, step.fault);
  if (step.down) failStore(fixture, step.down);
  const was = takeBaseline(fixture);
  const previous = snapshot(fixture);
  const nested: string[] = [];
  const restore = step.meanwhile ? intercept(fixture, step.meanwhile, nested) : undefined;
  const outcome = await perform(fixture, step);
  restore?.();
  const idle = house.sim.control
    .clear(rules)
    .map((rule) => `the chaos rule matched no request: ${JSON.stringify(rule)}`);
  if (step.down) for (const { faults } of [house.memory, house.bucket, house.queues]) faults.clear();
  const seen = await observeStep(fixture, outcome, was);
  const unmet =
    step.fault && !step.unheard && house.fates.met() === undefined ? ['the injected fault was never triggered'] : [];
  const unmanaged =
    moveOf(step).name === 'edit' || step.except?.untouched || step.meanwhile
      ? []
      : unmanagedChanges(previous, snapshot(fixture));
  const planned =
    seen.runs.length > 0 && seen.runs.every(({ kind }) => kind === 'plan' || kind === 'drift') && !step.meanwhile
      ? wroteInPlan(previous, snapshot(fixture), seen)
      : [];
  const orphaned = step.unheard || step.undelivered ? [] : wrongOrphans(fixture, seen.run);
  return {
    seen,
    wrong: [
      ...nested,
      ...idle,
      ...unmet,
      ...unmanaged,
      ...planned,
      ...orphaned,
      ...(step.expect ? checkExpectation(fixture, step.expect, seen) : []),
    ],
  };
}

/** I4: a plan, and a scan, write nothing to a provider and nothing to a ledger line. */
const wroteInPlan = (previous: Snapshot, current: Snapshot, { writes }: Observed): string[] => [
  ...writes.map(({ method, path }) => `I4: the plan or scan wrote to a provider: ${method} ${path}`),
  ...(previous.ledger === current.ledger
    ? []
    : [`I4: the plan or scan changed the ledger: ${previous.ledger} → ${current.ledger}`]),
];

function perform(fixture: ScenarioFixture, step: Step): Promise<Outcome> {
  const { name, input } = moveOf(step);
  const move = moves[name];
  if (!move) throw new Error('a step makes one move');
  return move.perform(fixture, input as never, step);
}

function injectFault({ house }: ScenarioFixture, { of, after, line, is }: NonNullable<Step['fault']>): void {
  house.fates.plan(
    after,
    is,
    (name) => (of === undefined || name === of) && (line === undefined || house.lineAtWork() === line),
  );
}

function failStore({ house }: ScenarioFixture, { store, key, times }: NonNullable<Step['down']>): void {
  const error = new LockkeeperError({ code: 'STORE_UNREACHABLE', message: `${store} unavailable` });
  if (store === 'queues') house.queues.faults.fail(({ queue }) => queue.includes(key), error, times);
  else if (store === 'objects') house.bucket.faults.fail((call) => call.key.includes(key), error, times);
  else house.memory.faults.fail((call) => keyOf(call).includes(key), error, times);
}

function keyOf(call: TableCall): string {
  if ('key' in call) return `${call.key.pk} ${call.key.sk}`;
  return 'pk' in call ? `${call.pk} ${call.prefix}` : 'list';
}

/** Runs steps just before a matching provider request. Returns a function that removes the hook. */
function intercept(fixture: ScenarioFixture, { at, after, do: steps }: Meanwhile, wrong: string[]): () => void {
  let passed = 0;
  const { house } = fixture;
  house.beforeRequest = async (method, path) => {
    if (!covers(at, method, path) || passed++ !== after) return;
    for (const step of steps) wrong.push(...(await playStep(fixture, step)).wrong);
  };
  return () => {
    house.beforeRequest = undefined;
    if (passed <= after) wrong.push(`no request matched ${at}, so nothing happened meanwhile`);
  };
}

async function invariants(fixture: ScenarioFixture, step: Step, sent: number): Promise<string[]> {
  const { except = {} } = step;
  const tampered = fixture.scenario.steps.some((one) => moveOf(one).name === 'tamper');
  if (step.unheard || step.undelivered) return [];
  return [
    ...(await brokenChains(fixture, tampered)),
    ...(except.leftovers ? [] : leftoverState(fixture)),
    ...(except.replay ? [] : await changedByReplay(fixture, sent)),
  ];
}

/** I3: repeating a completed apply writes nothing. */
async function checkSecondApply(fixture: ScenarioFixture, last: Observed | undefined): Promise<string[]> {
  const run = last?.run;
  if (run?.kind !== 'apply' || run.outcome !== 'complete' || fixture.scenario.host === 'machine') return [];
  // A dashboard request applies part of a plan and cannot be retried.
  if (fixture.house.runs().at(-1)?.id !== run.id || dashboardRequestOf(run)) return [];
  const was = takeBaseline(fixture);
  await retryRun(fixture.house.world(), run);
  await fixture.house.quiet();
  const seen = await observeStep(fixture, {}, was);
  return seen.writes.length === 0 && seen.run?.outcome === 'complete'
    ? []
    : [
        `I3: it wrote ${seen.writes.map(({ method, path }) => `${method} ${path}`).join(', ') || 'nothing'} and ended ${seen.run?.outcome}: ${seen.run?.progress.problem?.message ?? ''}`,
      ];
}

function failureText(
  index: number,
  step: Step,
  problems: readonly string[],
  { report }: Observed,
  fixture: ScenarioFixture,
): string {
  const { expect: _, ...made } = step;
  return `Step ${index + 1} (${JSON.stringify(made)}):\n  ${problems.join('\n  ')}\n${report ? reportText(report) : 'No run has a report.'}\n${logTail(fixture)}`;
}

function reportText({ kind, status, problem, lines, drift, warnings }: NonNullable<Observed['report']>): string {
  const why = (one: { readonly code: string; readonly message: string } | undefined): string =>
    one ? ` ${one.code}: ${one.message}` : '';
  const shown = [
    ...lines.map((line) => `  ${line.id}: ${line.status}${why(line.problem)}`),
    ...drift.map((one) => `  drift: ${one.kind} ${one.resource.key}`),
    ...warnings.map((one) => `  warning:${why(one)}`),
  ];
  return `The report of its ${kind}: ${status}${why(problem)}\n${shown.join('\n')}`;
}

const logTail = ({ house }: ScenarioFixture): string => `Last log lines:\n${house.log.slice(-12).join('\n')}`;
