/** Tests each oracle by corrupting one detail of a successful scenario. */

import { beforeEach, describe, expect, test } from 'vitest';
import { encodeRun } from '../../../shared/model/run/run-codec.ts';
import type { Sent } from './observed-harness.ts';
import { always } from './oracles/always.ts';
import { notAsPlanned } from './oracles/as-planned.ts';
import { differing, stateSnapshot } from './oracles/snapshot.ts';
import { playScenario } from './play.ts';
import type { Move, PropertyScenario } from './scenario.ts';
import { createPropertyState, type PropertyState, runsOf } from './state.ts';

const lines: PropertyScenario['lines'] = [
  { things: [{ say: 'text', n: 1 }], needs: [], busy: 0 },
  { things: [{ say: 'from', at: 0, output: 'id' }], needs: [], busy: 0 },
];
const storyOf = (where: PropertyScenario['where'], moves: Move[]): PropertyScenario => ({
  where,
  strangers: 1,
  lines,
  closedAtOnce: false,
  moves,
});
const said = (stage: PropertyState): string => always.flatMap((oracle) => oracle(stage)).join('\n');
const spoil = (stage: PropertyState, change: Partial<Sent>): void =>
  void stage.sent.push({ ...(stage.sent[0] as Sent), ...change });
const run = (stage: PropertyState, change: object): Sent['run'] =>
  ({ ...(stage.sent[0] as Sent).run, ...change }) as Sent['run'];
/** Writes an item directly, bypassing the product code. */
const plant = (stage: PropertyState, pk: string, sk: string, item: object): Promise<unknown> =>
  stage.harness.memory.table.write({ pk, sk }, { put: { ...item } }, { is: 'always' });

let played: PropertyState;
const begin =
  (where: PropertyScenario['where'], moves: Move[] = []) =>
  async () => {
    played = await playScenario(storyOf(where, moves), createPropertyState(storyOf(where, moves)));
  };

describe('oracles for a pull request', () => {
  const scope = 'SCOPE#7101#main#preview#pr-7';
  beforeEach(begin('preview'));

  test('I1: a secret in a log line', () => {
    played.harness.world().log.warn('it says 864209753186');
    expect(said(played)).toMatch(/^I1: a secret is in log/m);
  });

  test('I2: a resource left by a failed run', async () => {
    const [made] = runsOf(played.harness).filter(({ kind }) => kind === 'apply');
    const thing = played.harness.provider.edit('left', '1');
    played.ours.add(thing.id);
    spoil(played, { run: { ...(made as Sent['run']) }, id: thing.id, method: 'POST', done: true });
    await plant(played, `RUN#${made?.id}`, 'META', {
      ...encodeRun(made ?? {}),
      item: 'run',
      outcome: 'failed',
      report: 'spoilt',
    });
    played.harness.bucket.plant('spoilt', JSON.stringify({ lines: [{ status: 'rolled_back' }], notUndone: [] }));
    expect(said(played)).toMatch(/^I2: .* that it made is still there/m);
  });

  test('I4: a plan that sends something', () => {
    spoil(played, { run: run(played, { phase: 'planning' }) });
    expect(said(played)).toMatch(/^I4: planning run .* sent POST/m);
  });

  test('I5: a deleted foreign resource', () => {
    spoil(played, { method: 'DELETE', id: played.harness.provider.find('taken-0')?.id });
    expect(said(played)).toMatch(/^I5: .* sent DELETE/m);
  });

  test('an overwritten outside change', () => {
    spoil(played, { method: 'PATCH', from: 'edited', entry: { createdBy: 'lockkeeper' } as Sent['entry'] });
    expect(said(played)).toMatch(/^Outside change: .* over edited, which nobody had recorded/m);
  });

  test('I6: a receipt that does not name the one before it', () => {
    const key = played.harness.bucket.keys().find((one) => one.endsWith('/latest.json')) as string;
    played.harness.bucket.plant(key, played.harness.bucket.bodies(key)[0] as string);
    expect(said(played)).toMatch(/^I6: version \d+ of .* does not name the one before it/m);
  });

  test('I9: a write to the provider without the lease, and one to the ledger', async () => {
    spoil(played, { run: run(played, { id: 'another' }) });
    await plant(played, scope, 'LEDGER#l1', { entries: [1], lastRun: 'another', line: 'l1', fence: 0 });
    await played.harness.memory.table.write({ pk: scope, sk: 'LEDGER#l1' }, { delete: true }, { is: 'always' });
    expect(said(played)).toMatch(/^I9: run another sent POST/m);
    expect(said(played)).toMatch(/^I9: run another wrote/m);
  });

  test('I11: a run that never ends', async () => {
    await plant(played, 'RUN#stuck', 'META', { ...run(played, { id: 'stuck', phase: 'applying' }), item: 'run' });
    expect(said(played)).toMatch(/^I11: run stuck is stuck in applying/m);
  });

  test('agreement: an unclaimed entry, and an unrecorded resource', async () => {
    const entry = { adapter: 'example', account: {}, key: 'thing:x', createdBy: 'lockkeeper', id: 'gone' };
    await plant(played, scope, 'LEDGER#x', { entries: [entry], line: 'x', fence: 99 });
    played.ours.add(played.harness.provider.edit('lost', '1').id);
    expect(said(played)).toMatch(/^agreement: .* has thing:x, which is claimed by nobody/m);
    expect(said(played)).toMatch(/^agreement: we made lost .* no ledger has it/m);
  });

  test('a value that differs from the plan (precondition of I3)', () => {
    played.harness.provider.edit('n0', 'other');
    expect(notAsPlanned(played).join('\n')).toMatch(/as planned: n0 of line/);
  });

  test('I3, I10: changed state', () => {
    const before = stateSnapshot(played);
    played.harness.provider.edit('more', '1');
    expect(differing(before, stateSnapshot(played))).toEqual(['provider']);
  });
});

describe('oracles for a protected environment', () => {
  beforeEach(begin('protected', [{ do: 'answer', verdict: 'approve' }, { do: 'quiet' }]));

  test('I7: a write that nobody approved, another value than was approved, and a delete of what the run did not make', () => {
    spoil(played, { run: run(played, { id: 'another' }) });
    spoil(played, { value: 'another value' });
    spoil(played, { method: 'DELETE', id: 'of nobody' });
    const all = said(played);
    expect(all).toMatch(/^I7: .*: nobody approved/m);
    expect(all).toMatch(/^I7: .*=another value in production: another value was approved/m);
    expect(all).toMatch(/^I7: .* sent DELETE .*made that/m);
  });

  test('I7: a rejection in time', () => {
    const [approval] = played.answers;
    played.answers.push({ ...(approval as PropertyState['answers'][number]), verdict: 'reject', inTime: true, at: 0 });
    expect(said(played)).toMatch(/^I7: .*: somebody rejected it in time/m);
  });

  test('I12: an open request of a finished run, and an extra request', async () => {
    const item = played.harness.memory.items().find((one) => one.sk.startsWith('QUESTION#')) as {
      pk: string;
      sk: string;
    };
    await plant(played, item.pk, `${item.sk}9`, { ...item, q: 9, state: 'open' });
    const all = said(played);
    expect(all).toMatch(/^I12: .* open requests although it is done/m);
    expect(all).toMatch(/^I12: .* questions for 0 stops/m);
  });

  test('I12: a hold explains one later request, and no earlier one', async () => {
    const item = played.harness.memory.items().find((one) => one.sk.startsWith('QUESTION#')) as {
      pk: string;
      sk: string;
    };
    const ask = (q: number) => plant(played, item.pk, `${item.sk}${q}`, { ...item, q });
    const hold = (id: string) => plant(played, 'ENV#7101#production', `HOLD#main#${id}`, {});
    await hold('a');
    await ask(2);
    expect(said(played)).not.toMatch(/^I12: /m);
    await hold('a');
    await ask(3);
    await hold('b');
    expect(said(played)).toMatch(/^I12: .* 3 questions for 0 stops/m);
  });

  test('I12: a line that another run had written after the plan was made', () => {
    const [first] = played.sent;
    const before = played.harness.memory.writes.findIndex(({ key }) => key.sk.startsWith('LEDGER#'));
    const moved = { put: { entries: [1], lastRun: 'another', version: 'moved' } };
    played.harness.memory.writes.splice(before, 0, {
      op: 'write',
      key: { pk: 'SCOPE#7101#main#production#main', sk: 'LEDGER#x' },
      change: moved,
      when: { is: 'always' },
      applied: true,
    });
    expect(first?.run.approval.consumed).toBeDefined();
    expect(said(played)).toMatch(/^I12: .* applied q1, although line x had been written/m);
  });
});
