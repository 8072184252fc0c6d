import { expect, test } from 'vitest';
import { foundOn } from './found.ts';
import { play, searchHistories, seedsFrom, traceText } from './search.ts';

test('generated histories break no rule on an installation, and reach the situations that the rules are about', async () => {
  // Seed 234 reaches the rarest situation.
  const seeds = [...seedsFrom(101, 120), 234];
  const seen = await searchHistories('installation', seeds);
  const situations = [
    'shared',
    'deleted by exception',
    'close complete',
    'prune complete',
    'forget complete',
    'apply superseded',
    'advice prune',
    'trouble fails',
  ];
  expect(Object.keys(seen)).toEqual(expect.arrayContaining(situations));
});

test.each([...foundOn('installation'), ...foundOn('services')])('$file breaks no rule', async (history) => {
  expect(traceText(await play(history.on, history))).toMatch(/No rule was broken\.$/);
});

test('generated histories break no rule while the policy limits previews', async () => {
  const seen = await searchHistories('previews', seedsFrom(101, 20));
  expect(Object.keys(seen)).toEqual(expect.arrayContaining(['withhold complete', 'apply skipped']));
});

test('generated histories of Helm releases break no rule', async () => {
  const seen = await searchHistories('releases', seedsFrom(1, 4));
  expect(Object.keys(seen)).toEqual(
    expect.arrayContaining(['created', 'close complete', 'trouble fails', 'trouble slow']),
  );
});

test('generated histories of a shared app break no rule', async () => {
  // In these, a deploy crosses another scope's removal.
  const seen = await searchHistories('services', [39, 171, 181, 220, ...seedsFrom(1, 100)]);
  expect(Object.keys(seen)).toEqual(expect.arrayContaining(['shared', 'close complete']));
});

test.each(['aws', 'http'] as const)('generated histories of %s lines break no rule', async (variant) => {
  const seen = await searchHistories(variant, seedsFrom(7, 50));
  expect(Object.keys(seen)).toContain('created');
});

test('generated histories that edit a migration break no rule', async () => {
  const seen = await searchHistories('migrations', [57, ...seedsFrom(1, 60)]);
  expect(Object.keys(seen)).toEqual(expect.arrayContaining(['rebuilt', 'migration refused']));
});

test('generated histories that release migrations through gates break no rule', async () => {
  const seen = await searchHistories('gatedMigrations', seedsFrom(1, 25));
  expect(Object.keys(seen)).toContain('apply awaiting');
});

test('generated histories that edit a skipped migration break no rule', async () => {
  const seen = await searchHistories('skipped', [57, ...seedsFrom(1, 25)]);
  expect(Object.keys(seen)).toContain('migration skipped');
});

test('generated histories in which one schema lacks a migration break no rule', async () => {
  const seen = await searchHistories('lagging', [57, ...seedsFrom(1, 25)]);
  expect(Object.keys(seen)).toContain('rebuilt');
});

test('generated histories that edit a rolled-back migration break no rule', async () => {
  const seen = await searchHistories('rolledBack', [57, ...seedsFrom(1, 25)]);
  expect(Object.keys(seen)).toContain('apply failed');
});

test('generated histories that edit SQL outside `migrations` break no rule', async () => {
  const seen = await searchHistories('outsideSql', [57, ...seedsFrom(1, 25)]);
  expect(Object.keys(seen)).toContain('apply complete');
});

test('generated histories that replace a pull request after a lost close break no rule', async () => {
  const seen = await searchHistories('replacements', seedsFrom(3, 60));
  expect(Object.keys(seen)).toContain('made way');
});
