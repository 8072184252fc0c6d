import { expect, test } from 'vitest';
import { protocolMutants } from '../../../mutation/protocol/protocol.ts';
import { findTaggedFiles } from '../../../tags.ts';
import { cases } from './cases.ts';
import { counterexamples } from './counterexamples.ts';

/** The prefixes that a `source` may use, longest first. */
const models = [...new Set(counterexamples.map(({ id }) => modelOf(id))), 'findings', 'protocol'].sort(
  (one, other) => other.length - one.length,
);

function modelOf(id: string): string {
  const [first = '', second = ''] = id.split(' ');
  return first === 'combined' ? `${first} ${second}` : first;
}

/** Splits a source into ids: `m1-lease 1a, 1b` gives two. */
function named(source: string): string[] {
  const starts = models
    .flatMap((model) =>
      [...source.matchAll(new RegExp(`(?<=^|, )${model} `, 'g'))].map(({ index }) => ({ index, model })),
    )
    .sort((one, other) => one.index - other.index);
  return starts.flatMap(({ index, model }, at) => {
    const text = source.slice(index + model.length + 1, starts[at + 1]?.index).replace(/, $/, '');
    const whole = `${model} ${text}`;
    return counterexamples.some(({ id }) => id === whole) ? [whole] : text.split(', ').map((one) => `${model} ${one}`);
  });
}

const played = new Set(cases.flatMap(({ source }) => named(source)));

/** Model checks that passed but have a case anyway. */
const holding = [
  'm1-lease 1k',
  'm3-phase 3-i',
  'm3-phase 3-l',
  'm3-phase 3-p',
  'm6-wakeup 6-c',
  'm6-wakeup 6-d',
  'm6-wakeup 6-f',
];

test('counterexample ids are unique', () => {
  expect(new Set(counterexamples.map(({ id }) => id)).size).toBe(counterexamples.length);
});

test('every counterexample has a case or a stated exemption', () => {
  const missing = counterexamples.filter(({ id, elsewhere }) => !elsewhere && !played.has(id)).map(({ id }) => id);
  expect(missing).toEqual([]);
  const both = counterexamples.filter(({ id, elsewhere }) => elsewhere && played.has(id)).map(({ id }) => id);
  expect(both).toEqual([]);
});

test('cases refer only to known counterexamples', () => {
  const known = new Set([...counterexamples.map(({ id }) => id), ...holding]);
  const unknown = [...played].filter((id) => !/^(findings|protocol) /.test(id) && !known.has(id));
  expect(unknown).toEqual([]);
});

test('case ids are unique', () => {
  expect(new Set(cases.map(({ id }) => id)).size).toBe(cases.length);
});

test('every case is named by a mutant', () => {
  const shown = new Set(protocolMutants.flatMap(({ caughtBy }) => ('case' in caughtBy ? [caughtBy.case] : [])));
  expect(cases.filter(({ id }) => !shown.has(id)).map(({ id }) => id)).toEqual([]);
});

test('every exemption points to an existing test', () => {
  for (const { id, elsewhere } of counterexamples) {
    if (!elsewhere?.test) continue;
    expect(findTaggedFiles(elsewhere.test), id).toHaveLength(1);
  }
});
