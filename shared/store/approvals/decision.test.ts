import { expect, test } from 'vitest';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { memoryTable } from '../../../test/support/ports/memory-table.ts';
import type { Decision } from '../../model/approval/decision.ts';
import { decisionKey } from '../../table/keys.ts';
import {
  consumeDecisions,
  markDecisionIgnored,
  readDecisions,
  recordDecision,
  releaseDecisions,
  withdrawDecision,
} from './decision.ts';

const question = { digest: 'd'.repeat(64), run: 'run', q: 1 };
const at = (second: number) => `2026-01-01T00:00:0${second}.000Z`;
const by = (name: string, verdict: Decision['verdict'], second = 0): Decision => ({
  verdict,
  person: { name, through: 'machine' },
  at: at(second),
});

function opened() {
  const memory = memoryTable();
  return { memory, writer: { table: memory.table, ids: countingIds() } };
}

const said = async (table: ReturnType<typeof opened>['memory']['table']) =>
  (await readDecisions(table, question)).map(({ verdict, person, at }) => [person.name, verdict, at]);

test('a repeated decision changes nothing, and a rejection is final', async () => {
  const { memory, writer } = opened();
  await recordDecision(writer, question, by('kim', 'approve', 1));
  expect(await recordDecision(writer, question, by('kim', 'approve', 2))).toMatchObject({
    verdict: 'approve',
    at: at(1),
  });
  await recordDecision(writer, question, by('mona', 'reject', 1));
  expect(await recordDecision(writer, question, by('mona', 'approve', 2))).toMatchObject({
    verdict: 'reject',
    at: at(1),
  });
  expect(await said(memory.table)).toEqual([
    ['kim', 'approve', at(1)],
    ['mona', 'reject', at(1)],
  ]);
});

test('a user has one decision across channels: the newer wins unless the older is a rejection', async () => {
  const { memory, writer } = opened();
  const through = (way: 'aws' | 'github', verdict: Decision['verdict'], second: number, name = 'kim'): Decision => ({
    verdict,
    person: { name, through: way, ...(way === 'aws' ? { principal: 'arn:aws:iam::111122223333:user/kim' } : {}) },
    at: at(second),
  });
  await recordDecision(writer, question, through('aws', 'approve', 1));
  await markDecisionIgnored(writer, question, through('aws', 'approve', 1), 'mapped to nobody');
  expect(await recordDecision(writer, question, through('github', 'approve', 2, 'Kim'))).toMatchObject({
    person: { through: 'github' },
    at: at(2),
  });
  expect(await readDecisions(memory.table, question)).toEqual([through('github', 'approve', 2, 'Kim')]);
  await recordDecision(writer, question, through('aws', 'reject', 3));
  expect(await recordDecision(writer, question, through('github', 'approve', 4))).toMatchObject({
    verdict: 'reject',
    at: at(3),
  });
  expect(await said(memory.table)).toEqual([['kim', 'reject', at(3)]]);
});

test('an approval from an unmapped principal does not block the real user', async () => {
  const { memory, writer } = opened();
  const under = (user: string, second: number): Decision => ({
    verdict: 'approve',
    person: { name: 'kim', through: 'aws', principal: `arn:aws:iam::111122223333:user/${user}` },
    at: at(second),
  });
  await recordDecision(writer, question, under('stranger', 1));
  await markDecisionIgnored(writer, question, under('stranger', 1), 'mapped to nobody');
  expect(await recordDecision(writer, question, under('kim', 2))).toEqual(under('kim', 2));
  expect(await readDecisions(memory.table, question)).toEqual([under('kim', 2)]);
});

test.each(['approve', 'reject'] as const)(
  'an ignored rejection from an unmapped principal does not block the real user (%s)',
  async (verdict) => {
    const { memory, writer } = opened();
    const under = (user: string, says: Decision['verdict'], second: number): Decision => ({
      verdict: says,
      person: { name: 'kim', through: 'aws', principal: `arn:aws:iam::111122223333:user/${user}` },
      at: at(second),
    });
    await recordDecision(writer, question, under('stranger', 'reject', 1));
    expect(await recordDecision(writer, question, under('kim', verdict, 2))).toMatchObject(
      under('stranger', 'reject', 1),
    );
    await markDecisionIgnored(writer, question, under('stranger', 'reject', 1), 'mapped to nobody');
    expect(await recordDecision(writer, question, under('kim', verdict, 3))).toEqual(under('kim', verdict, 3));
    expect(await readDecisions(memory.table, question)).toEqual([under('kim', verdict, 3)]);
  },
);

test.each([
  ['approve', 1, 'withdrawn'],
  ['approve', 2, 'later'],
  ['approve', 3, 'later'],
  ['reject', 3, 'withdrawn'],
  ['reject', 4, 'later'],
] as const)(
  '%s at second %i: a delayed withdrawal affects only earlier decisions (%s)',
  async (verdict, second, became) => {
    const { memory, writer } = opened();
    const given = by('kim', verdict, second);
    await recordDecision(writer, question, given);
    expect(await withdrawDecision(writer, question, given.person, at(9), { approve: at(2), reject: at(4) })).toBe(
      became,
    );
    expect(await readDecisions(memory.table, question)).toEqual(became === 'later' ? [given] : []);
  },
);

test('an approval can be withdrawn (P7)', async () => {
  const { memory, writer } = opened();
  await recordDecision(writer, question, by('kim', 'approve', 1));
  expect(await recordDecision(writer, question, by('kim', 'reject', 2))).toMatchObject({ verdict: 'reject' });
  expect(await said(memory.table)).toEqual([['kim', 'reject', at(2)]]);
});

test.each(['done', 'never'] as const)('a decision is written once despite a lost response (%s)', async (effect) => {
  const { memory, writer } = opened();
  memory.faults.loseResponse((call) => call.op === 'write', effect);
  expect(await recordDecision(writer, question, by('kim', 'approve', 1))).toMatchObject({ verdict: 'approve' });
  memory.faults.loseResponse((call) => call.op === 'write' && 'set' in (call.change ?? {}), effect);
  expect(await recordDecision(writer, question, by('kim', 'reject', 2))).toMatchObject({
    verdict: 'reject',
    at: at(2),
  });
  expect(await said(memory.table)).toEqual([['kim', 'reject', at(2)]]);
});

test.each([
  ['digest', { ...question, digest: 'e'.repeat(64) }],
  ['run', { ...question, run: 'other' }],
  ['request number', { ...question, q: 2 }],
])('a decision does not apply to another %s [MUT-14]', async (_, other) => {
  const { memory, writer } = opened();
  await recordDecision(writer, question, by('kim', 'approve'));
  expect(await readDecisions(memory.table, other)).toEqual([]);
});

test.each([
  ['a word that is no verdict', { verdict: 'maybe', person: { name: 'kim', through: 'machine' }, at: at(1) }],
  ['nobody', { verdict: 'approve', at: at(1) }],
  ['another way in', { verdict: 'approve', person: { name: 'kim', through: 'telepathy' }, at: at(1) }],
])('an invalid decision item is skipped: %s [SEC-110]', async (_, item) => {
  const { memory, writer } = opened();
  const key = decisionKey(question.digest, question.run, question.q, 'machine:forged');
  await memory.table.write(key, { put: { format: 1, ...item } }, { is: 'always' });
  await recordDecision(writer, question, by('kim', 'approve'));
  expect((await readDecisions(memory.table, question)).map(({ person }) => person.name)).toEqual(['kim']);
});

test('a decision in a newer format is an error, since it may be a rejection', async () => {
  const { memory } = opened();
  const key = decisionKey(question.digest, question.run, question.q, 'slack:mona');
  await memory.table.write(key, { put: { format: 5, no: true } }, { is: 'always' });
  await expect(readDecisions(memory.table, question)).rejects.toMatchObject({ code: 'RECEIPT_VERSION' });
});

test('an ignored decision is reported once', async () => {
  const { memory, writer } = opened();
  await recordDecision(writer, question, by('kim', 'approve'));
  const [decision] = (await readDecisions(memory.table, question)) as [Decision];
  expect(await markDecisionIgnored(writer, question, decision, 'because')).toBe(true);
  const [noted] = (await readDecisions(memory.table, question)) as [Decision];
  expect(noted.ignored).toBe('because');
  expect(await markDecisionIgnored(writer, question, noted, 'because')).toBe(false);
  expect(await markDecisionIgnored(writer, question, noted, 'for another reason')).toBe(true);
});

test('marking a decision as ignored does not affect its replacement', async () => {
  const { memory, writer } = opened();
  await recordDecision(writer, question, by('kim', 'approve', 1));
  const [judged] = (await readDecisions(memory.table, question)) as [Decision];
  await recordDecision(writer, question, by('kim', 'reject', 2));
  expect(await markDecisionIgnored(writer, question, judged, 'because')).toBe(false);
  expect((await readDecisions(memory.table, question))[0]?.ignored).toBeUndefined();
});

test('an earlier step cannot release a decision that a later step consumed (P7)', async () => {
  const { memory, writer } = opened();
  const mine = by('kim', 'approve', 1);
  await recordDecision(writer, question, mine);
  expect(await consumeDecisions(writer, question, await readDecisions(memory.table, question), 7)).toBe(true);
  for (const attempt of [6, 7]) await releaseDecisions(writer, question, attempt);
  expect(await withdrawDecision(writer, question, mine.person, at(2))).toBe('consumed');
  await releaseDecisions(writer, question, 8);
  expect(await withdrawDecision(writer, question, mine.person, at(2))).toBe('withdrawn');
});

test('a replacing decision stores its own reason and drops the earlier one', async () => {
  const { memory, writer } = opened();
  const rejection = { ...by('kim', 'reject', 2), reason: 'too early' };
  await recordDecision(writer, question, by('kim', 'approve', 1));
  await recordDecision(writer, question, rejection);
  expect(await readDecisions(memory.table, question)).toEqual([rejection]);
  await markDecisionIgnored(writer, question, rejection, 'not an approver');
  await recordDecision(writer, question, by('kim', 'approve', 3));
  expect(await readDecisions(memory.table, question)).toEqual([by('kim', 'approve', 3)]);
});
