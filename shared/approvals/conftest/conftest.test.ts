import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  answer,
  mergeCommits,
  principalOf,
  runAwaitingApproval,
  wake,
  writeDecision,
} from '../../../test/support/harness/approvals.ts';
import { type ConftestRig, conftestOn, putRego } from '../../../test/support/harness/conftest.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import { decideOn, enableReviewOnce, requestingRun, reviewedPull } from '../../../test/support/harness/review-once.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { policies } from '../../../test/support/tools/conftest/policies.ts';
import { codedError } from '../../errors/error.ts';
import { readTar } from '../../iac/checkout/tar-file.ts';
import { decryptObject } from '../../iac/jobs/encrypted-object.ts';
import { effectOn, onMain, readRequest, showRow, submitRequest } from '../../intake/dashboard/dashboard.fixture.ts';
import { planInputPath } from '../../model/iac/conftest-work.ts';
import type { JobWork } from '../../model/iac/tool-work.ts';
import type { Run, RunWithRequest } from '../../model/run/run.ts';
import { recordedRuling } from '../../store/approvals/rule-records.ts';

const released = { id: 'b', things: { y: '1' } };
const thing = [{ id: 'a', things: { x: '1' } }, released];
const rego = (name: keyof typeof policies): Record<string, string> => ({ 'policy/main.rego': policies[name].rego });
// biome-ignore lint/suspicious/noThenProperty: the policy file's key
const allowAll = { rules: [{ name: 'things', match: { address: 'thing:x' }, then: 'allow' }] };

/** An `allow` rule covers only a provider account that an earlier release wrote to. */
async function setUp(files: Record<string, string>, production: object = {}, mode?: Harness['mode']) {
  const stacks = createStackHarness({}, mode);
  await answer(stacks.harness, await runAwaitingApproval(stacks.harness, [released], 'zero'));
  stacks.harness.provider.writes.length = 0;
  putRego(stacks.harness, files, { stacks: {}, ...production });
  if (production === allowAll) {
    await mergeCommits(stacks.harness, 'zero', 'one');
    for (const [path, text] of Object.entries(files)) stacks.harness.code.commit(commitOf('one'), path, text);
  }
  return { ...stacks, conftest: conftestOn(stacks.harness) };
}

const problemOf = async (harness: Harness, { id }: Run) => (await harness.report(id)).problem;
const reasonsOf = async (harness: Harness, { id }: Run): Promise<string> =>
  String((await harness.report(id)).ruling?.effects.map(({ reason }) => reason));

test.each(['installation', 'local'] as const)(
  'deny ends the run, and names the rule and the resource (%s) [MUT-355]',
  async (mode) => {
    const { harness } = await setUp(rego('denyCreate'), allowAll, mode);
    const run = await runAwaitingApproval(harness, thing);
    expect(await problemOf(harness, run)).toMatchObject({
      code: 'RULE_DENIED',
      message: 'Rule "conftest main.deny" denies thing:x in line a: no create today.',
    });
    expect([run.outcome, harness.provider.writes]).toEqual(['failed', []]);
  },
);

test('a warning sends an allowed plan to a person, and one job serves the whole run', async () => {
  const { harness, conftest } = await setUp(rego('warnCreate'), allowAll);
  const run = await runAwaitingApproval(harness, thing);
  expect(run.phase).toBe('awaiting');
  expect(await reasonsOf(harness, run)).toContain('warning of rule "conftest main.warn": no create today');
  expect((await answer(harness, run)).outcome).toBe('complete');
  expect(conftest.jobs()).toHaveLength(1);
});

test('a clean result allows nothing by itself, and leaves an allow rule in force', async () => {
  expect((await runAwaitingApproval((await setUp(rego('denyDelete'))).harness, thing)).phase).toBe('awaiting');
  expect((await runAwaitingApproval((await setUp(rego('denyDelete'), allowAll)).harness, thing)).outcome).toBe(
    'complete',
  );
});

const killed = { end: 'exited', exit: null, stdout: Buffer.alloc(0), stderr: '' } as const;

test.each<[string, Record<string, string>, ConftestRig['instead']?]>([
  ['policy/main.rego:4: rego_parse_error', rego('broken')],
  ['the policies have no deny, violation or warn rule', rego('noRules')],
  ['the default branch has no Rego file at policy', { 'policies/main.rego': policies.denyCreate.rego }],
  ['it crashed', rego('denyDelete'), killed],
  ['it exited with 0 and no results', rego('denyDelete'), { ...killed, exit: 0 }],
  ['it did not finish in time', rego('denyDelete'), { end: 'timed-out' }],
  ['conftest is not on the PATH', rego('denyDelete'), { end: 'missing' }],
  ['its job ended without a result', rego('denyDelete'), 'dies'],
])('an allowed plan needs review if %s [SEC-359] [MUT-356]', async (why, files, instead) => {
  const { harness, conftest } = await setUp(files, allowAll);
  conftest.instead = instead;
  const run = await runAwaitingApproval(harness, thing);
  expect([run.phase, harness.provider.writes]).toEqual(['awaiting', []]);
  expect(await reasonsOf(harness, run)).toMatch(new RegExp(`Conftest could not evaluate the plan: .*${why}`));
});

test('a job that dies is started again, so that the denial still counts', async () => {
  const { harness, conftest } = await setUp(rego('denyCreate'));
  const { tool } = harness.runner;
  harness.runner.tool = (work, at) => (conftest.jobs().length === 1 ? 'dies' : tool(work, at));
  expect(await problemOf(harness, await runAwaitingApproval(harness, thing))).toMatchObject({ code: 'RULE_DENIED' });
});

test('a build that is slow to start uses up no deliveries, not even of an approval', async () => {
  const { harness } = await setUp(rego('warnCreate'));
  harness.runner.startMs = 240_000;
  const run = await runAwaitingApproval(harness, thing);
  putRego(harness, rego('denyDelete'));
  expect((await answer(harness, run)).outcome).toBe('complete');
  expect(harness.logged.filter(({ level }) => level === 'error')).toEqual([]);
});

test('nor does a slow build for a decision on a pull request, whose run has ended', async () => {
  const { harness } = createStackHarness();
  const production = { approve_on_pull_request: true, read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } };
  const settings = { ...production, approvers: [{ github: 'ann', aws: principalOf('ann') }] };
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  enableReviewOnce(harness);
  putRego(harness, rego('warnCreate'), settings);
  conftestOn(harness);
  harness.pull(reviewedPull, 'head', thing);
  await harness.event('opened', reviewedPull, 'head');
  await harness.quiet();
  putRego(harness, rego('denyDelete'), settings);
  harness.runner.startMs = 240_000;
  await decideOn(harness, requestingRun(harness, 'head') as RunWithRequest, 'ann', 'approve');
  await harness.quiet();
  expect(requestingRun(harness, 'head')?.approval.partial?.by).toEqual(['ann']);
  expect(harness.logged.filter(({ level }) => level === 'error')).toEqual([]);
});

test('the commit under review cannot change the policies or their settings [SEC-355] [MUT-357]', async () => {
  const { harness } = await setUp(rego('denyCreate'));
  const own = { ...rego('denyDelete'), 'conftest.toml': 'namespace = "other"', 'lockkeeper.yaml': 'version: 1' };
  for (const [path, text] of Object.entries(own)) harness.code.commit(commitOf('one'), path, text);
  expect(await problemOf(harness, await runAwaitingApproval(harness, thing))).toMatchObject({ code: 'RULE_DENIED' });
});

test('policies that change while a request waits are evaluated before the apply [SEC-360] [MUT-358]', async () => {
  const { harness, conftest } = await setUp(rego('warnCreate'));
  const run = await runAwaitingApproval(harness, thing);
  putRego(harness, { ...rego('warnCreate'), 'README.md': 'unrelated', 'policy/a_test.rego': 'package main' });
  await wake(harness, run);
  await harness.quiet();
  expect(conftest.jobs()).toHaveLength(1);
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  // The approval is accepted, and only the approval check is left.
  await harness.deliver(harness.queues.takeAt(0) as Queued);
  expect(harness.queues.waiting()).toMatchObject([{ message: { step: 'guard' } }]);
  putRego(harness, rego('denyCreate'));
  await harness.quiet();
  expect(await problemOf(harness, run)).toMatchObject({ code: 'RULE_DENIED' });
  expect([conftest.jobs().length, harness.provider.writes]).toEqual([2, []]);
});

test('a removal is denied, and keeps its resources', async () => {
  const { harness } = await setUp(rego('denyDelete'));
  await answer(harness, await runAwaitingApproval(harness, thing));
  const removal = await runAwaitingApproval(harness, thing, 'one', { intent: 'destroy' });
  expect((await problemOf(harness, removal))?.message).toContain('"conftest main.violation_kept" denies thing:x');
  expect(harness.provider.things()).toHaveLength(2);
});

test('a repair from the dashboard is denied, although an approver asked for it', async () => {
  const { harness } = await setUp({});
  onMain(harness, 'two', [released], { environments: { production: { conftest: {} } } });
  harness.code.commit(commitOf('two'), 'policy/main.rego', policies.denyCreate.rego);
  harness.code.people.set('kim', 'maintain');
  harness.provider.remove('y');
  const { repair } = await showRow(harness, { drift: [{ id: 'b', effects: [effectOn('y', '1')] }] }, 'production');
  const request = await submitRequest(harness, repair);
  await harness.quiet();
  const run = await harness.run(String((await readRequest(harness, request)).started));
  expect((await problemOf(harness, run))?.message).toContain('denies thing:y in line b');
  expect(harness.provider.things()).toEqual([]);
});

test('policies get the fields that the guide documents', async () => {
  const { harness, conftest } = await setUp(rego('denyDelete'));
  await runAwaitingApproval(harness, [{ id: 'b', things: { y: '2' } }]);
  const { source } = conftest.jobs()[0] as JobWork;
  const { files } = readTar(decryptObject(String(harness.bucket.bodies(source.object).at(-1)), source));
  expect(files.map(({ path }) => path)).toEqual(['policy/main.rego', planInputPath]);
  const page = readFileSync(new URL('../../../docs/reference/gates.md', import.meta.url), 'utf8');
  const documented = JSON.parse(String(/```json\n([^`]+)```/.exec(page)?.[1]));
  const shapeOf = (json: unknown): unknown =>
    JSON.parse(JSON.stringify(json, (_key, value) => (typeof value === 'object' ? value : 0)));
  const input = JSON.parse(String(Buffer.from(files[1]?.body ?? [])));
  expect(shapeOf(input)).toMatchObject(shapeOf(documented) as object);
  expect(input).toMatchObject({ format: documented.format, kind: 'apply', commit: documented.commit });
});

test('a plan and a merge preview show the denial beforehand', async () => {
  const { harness } = await setUp(rego('denyCreate'), { read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } });
  harness.secrets.set('READ_TOKEN', 'token-that-can-only-read');
  const plan = await runAwaitingApproval(harness, thing, 'one', { intent: 'plan' });
  expect((await harness.report(plan.id)).ruling).toMatchObject({ verdict: 'deny', denials: [{ resource: 'thing:x' }] });
  await harness.event('opened', 7, 'one');
  await harness.quiet();
  const check = harness.code.checks.get(`${commitOf('one')} lockkeeper / production after merge`);
  expect(check?.conclusion).toBe('failure');
  expect(`${check?.summary}${check?.text}`).toContain('no create today');
});

test('rules that are only tried do not hide a finding', async () => {
  const { harness, conftest } = await setUp(rego('denyCreate'));
  const draft = { version: 1, environments: { production: allowAll } };
  harness.code.commit(commitOf('one'), 'lockkeeper.yaml', JSON.stringify(draft));
  const plan = await runAwaitingApproval(harness, thing, 'one', { intent: 'plan', options: { fromBranch: 'feat' } });
  expect((await harness.report(plan.id)).draftRuling).toMatchObject({ verdict: 'deny', allowedBy: [] });
  expect(conftest.jobs()).toHaveLength(1);
});

test('a plan without changes starts no job', async () => {
  const { harness, conftest } = await setUp(rego('denyDelete'));
  await answer(harness, await runAwaitingApproval(harness, thing));
  expect((await runAwaitingApproval(harness, thing, 'two')).outcome).toBe('complete');
  expect(conftest.jobs()).toHaveLength(1);
});

test('a stack’s plan is judged in a job without credentials, and its secrets reach no output [SEC-356]', async () => {
  const { harness, conftest } = await setUp(rego('quoteValue'), {
    stacks: { secrets: { TOKEN: 'env://EXAMPLE_TOKEN' } },
  });
  harness.runner.share();
  harness.secrets.set('PASSWORD', 'xcanary9f3k2');
  const lines = [stackLine('db', { password: { secret: 'env://PASSWORD' } }), stackLine('net', { size: 'large' })];
  const run = await runAwaitingApproval(harness, lines);
  expect((await harness.report(run.id)).ruling?.denials.map(({ message }) => message)).toEqual([
    'Rule "conftest main.deny_value" denies thing.password in line db: it has [REDACTED] or [REDACTED].',
    'Rule "conftest main.deny_value" denies thing.size in line net: it has large or ARGE.',
  ]);
  expect(conftest.jobs()).toMatchObject([{ do: 'plan', mask: [] }]);
  expect(conftest.jobs().map(({ environment, identities }) => [environment, identities])).toEqual([[{}, undefined]]);
  expect(harness.runner.processes().map(({ build }) => build !== undefined)).toEqual([true, true, false]);
  const stored = harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key));
  expect(JSON.stringify([harness.memory.items(), harness.logged, stored, [...harness.code.checks]])).not.toMatch(
    /canary/i,
  );
});

test('a stack that was planned before `conftest` was set is not passed unread', async () => {
  const { harness } = await setUp({}, { conftest: undefined });
  const run = await runAwaitingApproval(harness, [stackLine('net', { size: 'large' })]);
  putRego(harness, rego('denyDelete'), { stacks: {} });
  await answer(harness, run);
  expect(JSON.stringify(await recordedRuling(harness.world(), run, true))).toContain(
    'was made before `conftest` was set',
  );
});

test('policies get the JSON and YAML files under `data`', async () => {
  const data = { 'facts/a.json': '{}', 'facts/b.yml': 'b: 1', 'facts/notes.md': '', 'other.json': '{}' };
  const { harness, conftest } = await setUp({ ...rego('denyDelete'), ...data }, { conftest: { data: ['facts'] } });
  await runAwaitingApproval(harness, thing);
  const { source } = conftest.jobs()[0] as JobWork;
  const { files } = readTar(decryptObject(String(harness.bucket.bodies(source.object).at(-1)), source));
  expect(files.map(({ path }) => path)).toEqual(['policy/main.rego', 'facts/a.json', 'facts/b.yml', planInputPath]);
});

test('an allowed plan needs review if the default branch is too large to read', async () => {
  const { harness } = await setUp(rego('denyDelete'), allowAll);
  harness.code.host.archive = () => Promise.reject(codedError('SOURCE_TOO_LARGE', 'It is too large.'));
  const run = await runAwaitingApproval(harness, thing);
  expect([run.phase, harness.provider.writes]).toEqual(['awaiting', []]);
  expect(await reasonsOf(harness, run)).toContain('the default branch cannot be read: It is too large');
});

test('a stack whose stored plan was altered is not passed unread', async () => {
  const { harness } = await setUp(rego('denyDelete'));
  const run = await runAwaitingApproval(harness, [stackLine('net', { size: 'large' })]);
  for (const key of harness.bucket.keys().filter((one) => one.startsWith('plans/saved/json/')))
    harness.bucket.plant(key, 'altered');
  putRego(harness, rego('warnCreate'), { stacks: {} });
  await answer(harness, run);
  expect(JSON.stringify(await recordedRuling(harness.world(), run, true))).toContain('Conftest could not evaluate');
});
