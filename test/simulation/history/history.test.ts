import { describe, expect, test } from 'vitest';
import { foundOn } from './found.ts';
import type { OpenHost, Resources } from './hosts/host.ts';
import { openInstallation } from './hosts/installation.ts';
import type { History } from './model/generate.ts';
import type { Line } from './model/lines.ts';
import type { Step } from './model/moves.ts';
import { playHistory } from './play.ts';
import { historyOf, play, searchHistories, seedsFrom, traceText } from './search.ts';
import { shrink } from './shrink.ts';

test('generated histories break no rule on an installation', async () => {
  const seen = await searchHistories('installation', seedsFrom(1, 8));
  expect(seen['shared']).toBeGreaterThan(0);
  expect(seen['partial complete']).toBeGreaterThan(0);
});

test('generated histories break no rule while the policy limits previews', async () => {
  expect((await searchHistories('previews', seedsFrom(1, 3)))['withhold complete']).toBeGreaterThan(0);
});

test('a broken root does not hold back the other lines of a plan with on_failure: continue', async () => {
  const root = { kind: 'root', id: 'net', name: 'net', path: 'infra/net', state: 'net', value: 'one' } as const;
  const lines: Line[] = [
    { ...root, broken: true },
    { kind: 'database', id: 'orders', name: 'orders' },
  ];
  const on = { repository: 'storefront', branch: 'main' } as const;
  const steps: Step[] = [
    { ...on, move: 'push', edits: lines.map((line) => ({ edit: 'add', plan: 'main', line })) },
    { ...on, move: 'open', branch: 'topic' },
    { ...on, move: 'push', edits: [{ edit: 'change', id: 'net', to: { broken: false } }] },
  ];
  const { violation, seen } = await play('installation', { released: ['production'], continues: true, steps });
  expect(violation).toBeUndefined();
  expect(seen).toMatchObject({ 'finished after a failure': 2, 'apply complete': 1 });
});

test('an excluded unit outlives its preview and its line, and is released again once it is included', async () => {
  const line: Line = { kind: 'root', id: 'net', name: 'net', path: 'infra/net', state: 'net', value: 'one' };
  const [main, topic] = ['main', 'topic'].map((branch) => ({ repository: 'storefront', branch }) as const);
  const exclude = [{ edit: 'change', id: 'net', to: { excluded: true, value: 'three' } }] as const;
  const steps = [
    { ...main, move: 'push', edits: [{ edit: 'add', plan: 'main', line }] },
    { ...topic, move: 'open' },
    { ...topic, move: 'push', edits: exclude },
    { ...topic, move: 'close' },
    { ...main, move: 'push', edits: exclude },
    { ...main, move: 'push', edits: [{ edit: 'remove', id: 'net' }] },
    { ...main, move: 'prune' },
    { ...main, move: 'push', edits: [{ edit: 'add', plan: 'main', line: { ...line, value: 'two' } }] },
  ] as Step[];
  const { violation, seen } = await play('installation', { released: ['production'], steps });
  expect(violation).toBeUndefined();
  expect(seen).toMatchObject({ created: 2, 'apply complete': 6 });
});

test('a release that fails is reverted, and the next one outlasts a lease and a sweep', async () => {
  const line: Line = { kind: 'release', id: 'shop', name: 'shop', value: 'one' };
  const on = { repository: 'storefront', branch: 'main' } as const;
  const steps: Step[] = [
    { ...on, move: 'push', edits: [{ edit: 'add', plan: 'main', line }] },
    { ...on, move: 'push', edits: [{ edit: 'change', id: 'shop', to: { value: 'two' } }], trouble: 'fails' },
    { ...on, move: 'revert' },
    { ...on, move: 'push', edits: [{ edit: 'change', id: 'shop', to: { value: 'three' } }], trouble: 'slow' },
  ];
  const { violation, seen } = await play('installation', { released: ['production'], steps });
  expect(violation).toBeUndefined();
  expect(seen).toMatchObject({ 'apply failed': 1, 'apply complete': 3, 'trouble slow': 1 });
});

test('a seed always gives the same history and trace', async () => {
  const [first, second] = [
    await play('installation', historyOf('installation', 3)),
    await play('installation', historyOf('installation', 3)),
  ];
  expect(traceText(second).replaceAll(/\b[0-9a-f]{12,}\b/g, '')).toBe(
    traceText(first).replaceAll(/\b[0-9a-f]{12,}\b/g, ''),
  );
});

test.each(foundOn('installation').filter(({ file }) => file.startsWith('close-')))(
  '$file breaks no rule',
  async (history) => {
    expect(traceText(await play('installation', history))).toMatch(/No rule was broken\.$/);
  },
);

test.each(foundOn('drift'))('$file breaks no rule [MUT-5100]', async (history) => {
  expect(traceText(await play('drift', history))).toMatch(/No rule was broken\.$/);
});

describe('the oracle', () => {
  const line: Line = { kind: 'variables', id: 'vars', name: 'mode', value: 'one', shared: true };
  const key = 'variable MODE preview *';
  const steps: Step[] = [
    { move: 'push', repository: 'storefront', branch: 'main', edits: [{ edit: 'add', plan: 'main', line }] },
    { move: 'open', repository: 'storefront', branch: 'topic' },
    { move: 'redeliver', repository: 'storefront', branch: 'main' },
    { move: 'close', repository: 'storefront', branch: 'topic', order: 1 },
  ];
  const history: History = { released: ['production'], steps };

  /** An installation whose providers seem to change from the first run that `does` this. */
  const faulty =
    (does: string, fault: (resources: Map<string, { id: string; value: string }>) => unknown): OpenHost =>
    (repositories, watcher) => {
      let broken = false;
      function seen(resources: Resources): Resources {
        const copy = new Map(resources);
        if (broken) fault(copy);
        return copy;
      }
      return openInstallation(repositories, {
        ...watcher,
        worked(actor, resources) {
          broken ||= actor?.does === does;
          watcher.worked(actor, seen(resources));
        },
      });
    };

  test.each<[string, string, Parameters<typeof faulty>[1]]>([
    ['deleted-in-use', 'close', (resources) => resources.delete(key)],
    ['deleted-in-use', 'close', (resources) => resources.set(key, { id: 'another', value: 'one' })],
    ['changed-in-use', 'close', (resources) => resources.set(key, { id: resources.get(key)?.id ?? '', value: 'two' })],
    ['green-without-resource', 'apply', (resources) => resources.delete(key)],
    ['foreign-touched', 'close', (resources) => resources.delete('database legacy')],
    ['left-behind', 'apply', (resources) => resources.set('database stray', { id: 'stray', value: '' })],
  ])('reports %s for a fault during a %s', async (rule, does, fault) => {
    expect((await playHistory(history, faulty(does, fault))).violation?.rule).toBe(rule);
  });
});

test('shrinking keeps only the steps and edits that matter', async () => {
  const add = (id: string) => ({ edit: 'add', plan: 'main', line: { kind: 'database', id } }) as const;
  const push: Step = { move: 'push', repository: 'storefront', branch: 'main' };
  const steps: Step[] = [push, { ...push, edits: [add('a'), add('culprit')], deliver: 2, order: 7 }, push];
  const smallest = await shrink({ released: ['staging', 'production'], steps }, async (history) =>
    JSON.stringify(history).includes('culprit'),
  );
  expect(smallest).toEqual({ released: ['production'], steps: [{ ...push, edits: [add('culprit')] }] });
});
