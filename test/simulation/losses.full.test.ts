/**
 * Safeguards of rules on losses. The scenarios are played here too, because docs/contributing/guarantees.md cites
 * tagged tests.
 */

import { expect, onTestFinished, test } from 'vitest';
import { collectInputs } from '../../shared/approvals/conftest/plan-input.ts';
import { findPlanDocument, planDigest } from '../../shared/model/approval/plan-document.ts';
import { commandJobOf, commandPart } from '../../shared/model/kinds/command.ts';
import { runLineCodec } from '../../shared/model/run/lines/run-line-codec.ts';
import { type Run, runScope } from '../../shared/model/run/run.ts';
import { present } from '../../shared/ports/table.ts';
import { readRunLine } from '../../shared/store/runs/run-store.ts';
import { ledgerKey, lineKey } from '../../shared/table/keys.ts';
import { write } from '../../shared/table/write.ts';
import { createFixture, type ScenarioFixture } from '../scenarios/fixture.ts';
import type { Scenario, Step } from '../scenarios/options.ts';
import { checkedSteps } from '../scenarios/play.ts';
import { scenarioIn } from '../scenarios/run-files.ts';
import { openCloud } from '../support/harness/cloud.ts';

async function open(scenario: Scenario) {
  const cloud = await openCloud('direct');
  onTestFinished(() => cloud.stop());
  const fixture = createFixture(cloud, scenario);
  const checked = checkedSteps(fixture);
  async function play(...steps: readonly object[]): Promise<void> {
    for (const step of steps) expect((await checked.play(step as Step)).wrong, JSON.stringify(step)).toEqual([]);
  }
  return { fixture, play };
}

async function playFile(file: string): Promise<void> {
  const scenario = scenarioIn(file);
  await (await open(scenario)).play(...scenario.steps);
}

test('[SEC-1130] a rule denies a loss and what was not rehearsed, and clean evidence waives no approval', () =>
  playFile('rules/loss.yaml'));

test('[SEC-1131] a pull request’s approval does not count for a loss that it could not show', () =>
  playFile('rules/loss-on-pull-request.yaml'));

test('[SEC-1132] a checkbox does not count for what its row did not show', () => playFile('rules/loss-checkbox.yaml'));

test('[SEC-1133] the recheck asks again about a new loss, and not about a new estimate', () =>
  playFile('rules/loss-recheck.yaml'));

const added = scenarioIn('rules/loss-rule-added.yaml');
const addRule = added.steps.find((step) => 'policy' in step) as Step;
const dropped = { drops: ['users.legacy'], adds: [], skipped: [], listed: [], rows: 50_000 };
const clean = { ...dropped, drops: [] };
const release = (found: object): object[] => [
  { migrates: [found] },
  { main: true, files: { 'sql/1_a.sql': 'a' } },
  { command: 'apply --env production --branch main', expect: { status: 'awaiting' } },
];
const approve = (expected: object): object => ({ command: 'approve $digest', as: 'alex', expect: expected });

async function waitingRun({ house }: ScenarioFixture) {
  const runs = await house.runs();
  const run = runs.findLast(({ phase }) => phase === 'awaiting');
  if (!run?.approval.request) throw new Error('no run awaits approval');
  return { run, ports: house.world(), digest: run.approval.request.digest };
}

test('without an opt-in, a plan’s document has nothing of its forecast', async () => {
  const { fixture, play } = await open(added);
  await play(...release(dropped));
  const { ports, digest } = await waitingRun(fixture);

  const { document } = await findPlanDocument(ports.objects, digest);

  expect(document && planDigest(document)).toBe(digest);
  expect(document?.lines.map((line) => 'schema' in line)).toEqual([false, false]);
});

test('a plan tries an unmerged rule on losses', async () => {
  const { play } = await open(added);
  const draft = { 'lockkeeper.yaml': JSON.stringify((addRule as { policy?: object }).policy) };
  const denials = [{ message: '~drops `users.legacy`', schema: ['loss'] }];

  await play(
    ...release(dropped).slice(0, 2),
    { open: 'feat', files: draft },
    { command: 'plan --env production', expect: { status: 'complete', report: { draftRuling: { denials } } } },
  );
});

test('Conftest gets the forecast', async () => {
  const { fixture, play } = await open(added);
  await play(...release(dropped));
  const { run, ports, digest } = await waitingRun(fixture);
  const { document } = await findPlanDocument(ports.objects, digest);

  const inputs = document && (await collectInputs(ports, run, document));

  const evidence = [{ difference: { changes: [{ is: 'dropped', name: 'users.legacy' }] } }];
  expect(inputs?.plan).toMatchObject({ lines: [{ id: 'db' }, { id: 'migrate', forecast: { evidence } }] });
});

test('a new rule takes a waiting plan without a forecast, as 0.3.0 stored it, for not rehearsed', async () => {
  const { fixture, play } = await open(added);
  await play(...release(clean));
  const { run, ports } = await waitingRun(fixture);
  const line = await readRunLine(ports.table, run.id, 'migrate');
  if (line?.spec.kind !== 'command' || !line.result) throw new Error('the line was not planned');
  const { forecast: _forecast, ...record } = commandJobOf(line.result) ?? {};
  const { pending: _pending, ...history } = line.spec.settings.history ?? {};
  const spec = { ...line.spec, settings: { ...line.spec.settings, history } };
  const set = runLineCodec.encode({ spec, result: { ...line.result, ...commandPart(record) } });
  await write(ports, lineKey(run.id, 'migrate'), { set }, present);

  await play(addRule, approve({ ran: [], problem: { code: 'RULE_DENIED', says: 'the plan has no record' } }));
});

test.each([
  ['covers its losses', { schema: 'loss' }],
  ['is older than the rule', { line: 'db' }],
])('[SEC-1134] editing the stored facts hides no loss from a plan that %s', async (_case, match) => {
  const { environments, ...policy } = added.policy as { environments: Record<string, object> };
  // biome-ignore lint/suspicious/noThenProperty: the policy file's key
  const production = { ...environments['production'], rules: [{ name: 'earlier', match, then: 'review' }] };
  const { play } = await open({ ...added, policy: { ...policy, environments: { ...environments, production } } });
  const migrate = { environments: ['production'], ops: ['command.run'] };

  await play(
    ...release(dropped),
    { object: { under: 'plans/facts/', set: { migrate } } },
    addRule,
    approve({ ran: [], problem: { code: 'RULE_DENIED', says: 'users.legacy' } }),
  );
});

test('[SEC-1135] a run of a branch in staging is no evidence for production', async () => {
  const { play } = await open(added);
  const lines = { migrate: { report: { forecast: { evidence: [], unrehearsed: { paths: ['sql/1_a.sql'] } } } } };

  await play(
    { migrates: [clean] },
    { open: 'feat', files: { 'sql/1_a.sql': 'a' } },
    { command: 'apply --env staging', expect: { status: 'complete', scope: 'pr-1', ran: ['~migrate'] } },
    { main: true, unheard: true, files: { 'sql/1_a.sql': 'a' } },
    { command: 'plan --env production --branch main', expect: { lines } },
  );
});

test('a plan goes on, as not rehearsed, if staging’s ledger cannot be read', async () => {
  const { fixture, play } = await open(added);
  await play(...release(dropped).slice(0, 2));
  const staging = (await fixture.house.runs()).find(({ environment }) => environment === 'staging') as Run;
  await write(fixture.house.world(), ledgerKey(runScope(staging), 'migrate'), { set: { format: 99 } }, present);
  const lines = { migrate: { report: { forecast: { unrehearsed: { why: '~could not be read' } } } } };

  await play({ command: 'plan --env production --branch main', expect: { status: 'complete', lines } });
});
