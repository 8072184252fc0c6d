import { expect, test } from 'vitest';
import { protocolMutants } from '../../../mutation/protocol/protocol.ts';
import { findTaggedFiles } from '../../../tags.ts';
import { cases } from './cases.ts';
import { counterexamples } from './counterexamples.ts';

/** The names of the models, and those of what else a source may name, longest first. */
const models = [...new Set(counterexamples.map(({ id }) => modelOf(id))), 'findings', 'protocol'].sort((one, other) => other.length - one.length);

function modelOf(id: string): string {
  const [first = '', second = ''] = id.split(' ');
  return first === 'combined' ? `${first} ${second}` : first;
}

/** What a source names, one each: `m1-lease 1a, 1b` names two of one model, and what follows `findings` or `protocol` is none of theirs. */
function named(source: string): string[] {
  const starts = models
    .flatMap((model) => [...source.matchAll(new RegExp(`(?<=^|, )${model} `, 'g'))].map(({ index }) => ({ index, model })))
    .sort((one, other) => one.index - other.index);
  return starts.flatMap(({ index, model }, at) => {
    const text = source.slice(index + model.length + 1, starts[at + 1]?.index).replace(/, $/, '');
    const whole = `${model} ${text}`;
    return counterexamples.some(({ id }) => id === whole) ? [whole] : text.split(', ').map((one) => `${model} ${one}`);
  });
}

const played = new Set(cases.flatMap(({ source }) => named(source)));

/** What a case may name beside them: checks of the models that hold, played all the same. */
const holding = ['m1-lease 1k', 'm3-phase 3-i', 'm3-phase 3-l', 'm3-phase 3-p', 'm6-wakeup 6-c', 'm6-wakeup 6-d', 'm6-wakeup 6-f'];

test('each counterexample of the models stands once in the list', () => {
  expect(new Set(counterexamples.map(({ id }) => id)).size).toBe(counterexamples.length);
});

test('each of them is played by a case, but for those that say why not', () => {
  const missing = counterexamples.filter(({ id, elsewhere }) => !elsewhere && !played.has(id)).map(({ id }) => id);
  expect(missing).toEqual([]);
  const both = counterexamples.filter(({ id, elsewhere }) => elsewhere && played.has(id)).map(({ id }) => id);
  expect(both).toEqual([]);
});

test('no case names one that there is not', () => {
  const known = new Set([...counterexamples.map(({ id }) => id), ...holding]);
  const unknown = [...played].filter((id) => !/^(findings|protocol) /.test(id) && !known.has(id));
  expect(unknown).toEqual([]);
});

test('case ids are unique', () => {
  expect(new Set(cases.map(({ id }) => id)).size).toBe(cases.length);
});

test('each case breaks under a mutant that names it', () => {
  const shown = new Set(protocolMutants.flatMap(({ caughtBy }) => ('case' in caughtBy ? [caughtBy.case] : [])));
  expect(cases.filter(({ id }) => !shown.has(id)).map(({ id }) => id)).toEqual([]);
});

test('what is shown elsewhere is shown by a test that is there', () => {
  for (const { id, elsewhere } of counterexamples) {
    if (!elsewhere?.test) continue;
    expect(findTaggedFiles(elsewhere.test), id).toHaveLength(1);
  }
});
