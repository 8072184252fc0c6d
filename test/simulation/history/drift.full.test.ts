import { expect, test } from 'vitest';
import { isInstalled } from '../../support/installed-tools.ts';
import { faulty } from './faulty.ts';
import type { OpenHost, Resource, Scan } from './hosts/host.ts';
import { openInstallation } from './hosts/installation.ts';
import type { History } from './model/generate.ts';
import type { Line } from './model/lines.ts';
import type { MoveName, Step } from './model/moves.ts';
import type { Rule } from './oracle.ts';
import { playHistory } from './play.ts';
import { searchHistories, seedsFrom } from './search.ts';

test('in generated histories on an installation, a finding lives until it is resolved', async () => {
  const situations = [
    'finding in a line',
    'finding in a stack',
    'finding that no apply reverts',
    'finding outlives a run complete',
    'finding outlives a run failed',
    'finding not read',
    'finding gone',
    'repair shown',
  ];
  expect(Object.keys(await searchHistories('drift', seedsFrom(1, 30)))).toEqual(expect.arrayContaining(situations));
});

test('with the CLI, each scan reports a finding until it is resolved', async () => {
  expect(await searchHistories('driftCli', seedsFrom(1, 3))).toHaveProperty(['finding scanned again']);
});

test.runIf(isInstalled('postgres'))('on PostgreSQL, each scan reports a finding until it is resolved', async () => {
  expect(await searchHistories('driftPostgres', seedsFrom(1, 1))).toHaveProperty(['finding scanned again']);
});

const line: Line = { kind: 'root', id: 'net', name: 'net', path: 'infra/net', state: 'net', value: 'one' };
const key = 'root storefront/net/production-main net';

/** Releases the line, edits it and scans, and then makes the moves. */
function afterFinding(...moves: MoveName[]): History {
  const on = { repository: 'storefront', branch: 'main' } as const;
  const steps = (['editByHand', 'scan', ...moves] as const).map((move): Step => ({ ...on, move }));
  return {
    released: ['production'],
    scans: 'scheduled',
    steps: [
      { ...on, move: 'push', edits: [{ edit: 'add', plan: 'main', line: { ...line, whenChanged: true } }] },
      ...steps,
    ],
  };
}

/** Rewrites each dashboard after the first that has a Repair checkbox. */
const showing = (rewrite: (body: string, first: string) => string): OpenHost =>
  faulty(({ shown }) => {
    let first: string | undefined;
    return {
      shown(body) {
        shown(first ? rewrite(body, first) : body);
        if (body.includes('lockkeeper:repair')) first ??= body;
      },
    };
  });

/** Replaces the records of each scan after the first that has any. */
const scanning = (records: (first: Scan['records']) => Scan['records']): OpenHost =>
  faulty(({ scanned }) => {
    let first: Scan | undefined;
    return {
      scanned(scan) {
        scanned(first ? { ...scan, records: records(first.records) } : scan);
        if (scan.records.length > 0) first ??= scan;
      },
    };
  });

/** The target seems to keep its edit, and no later scan gives that away. */
const repairingNothing = faulty(({ worked, scanned }) => {
  let edited: Resource | undefined;
  return {
    worked(actor, live) {
      if (live.get(key)?.value.startsWith('edit')) edited = live.get(key);
      worked(actor, edited ? new Map(live).set(key, edited) : live);
    },
    scanned: (scan) => (scan.records.length > 0 ? scanned(scan) : undefined),
  };
});

test.each<[Rule, string, OpenHost, History]>([
  ['false-in-sync', 'a row', showing((body) => body.replace('### Drifted', '### In sync')), afterFinding('touch')],
  ['checkbox-lost', 'a row', showing((body) => body.replaceAll('- [ ]', '-')), afterFinding('touch')],
  ['finding-lost', 'a row', showing((body) => body.replaceAll('thing.net', 'thing')), afterFinding('touch')],
  ['finding-lost', 'a scan', scanning(() => []), afterFinding('scan')],
  ['finding-stays', 'a row', showing((_, first) => first), afterFinding('undoByHand', 'scan')],
  ['finding-stays', 'a scan', scanning((first) => first), afterFinding('undoByHand', 'scan')],
  [
    'repair-false',
    'a checkbox',
    showing((body) => body.replace('**Repair** 1', '**Repair** 2')),
    afterFinding('touch'),
  ],
  ['repair-false', 'a repair', repairingNothing, afterFinding('tick')],
])('the oracle reports %s for %s that is wrong', async (rule, _what, open, history) => {
  expect((await playHistory(history, open, 'stop')).violation?.rule).toBe(rule);
  expect((await playHistory(history, openInstallation, 'stop')).violation).toBeUndefined();
});
