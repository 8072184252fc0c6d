import { expect } from 'vitest';
import { canaries, isPausedOrDone } from '../../../functions/demo/harness/harness.ts';
import { everyItem, everyVersion } from '../../../functions/demo/harness/stored.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import { identityHash } from '../../../shared/model/ledger/identity.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import type { Item } from '../../../shared/ports/table.ts';
import type { LatestReceipt } from '../../../shared/store/receipts/receipt.ts';
import { entriesOfItem } from '../../support/invariants/entries.ts';
import { withoutUses } from '../../support/invariants/uses.ts';
import type { EmulatorHarness } from './harness.ts';

const passwords = new Set<string>();

/** The planted credentials and every Neon password seen so far. */
function secretValues(harness: EmulatorHarness): string[] {
  for (const project of harness.sim.state().neon.projects) {
    for (const branch of project.branches) for (const role of branch.roles) passwords.add(role.password);
  }
  return [...Object.values(canaries), ...passwords];
}

const spellings = (secret: string): string[] => [
  secret,
  encodeURIComponent(secret),
  Buffer.from(secret).toString('base64').replace(/=+$/, ''),
  Buffer.from(secret).toString('hex'),
];

/** I1: no secret appears in any item, object version, GitHub request or log line. Reads them without Lockkeeper's own code. */
export async function expectNoSecretAnywhere(harness: EmulatorHarness): Promise<void> {
  const wanted = secretValues(harness).flatMap(spellings);
  const sinks = {
    table: (await everyItem(harness)).map((item) =>
      JSON.stringify(item, (_, value) => (value instanceof Set ? [...value] : value)),
    ),
    bucket: (await everyVersion(harness)).map(({ key, body }) => `${key}\n${body}`),
    github: harness.sim.requests({ provider: 'github' }).map(({ path, query, body }) => `${path}?${query}\n${body}`),
    log: harness.logs.lines,
  };
  expect(Object.values(sinks).every((texts) => texts.length > 0)).toBe(true);
  const leaks = Object.entries(sinks).flatMap(([sink, texts]) =>
    texts.filter((text) => wanted.some((secret) => text.includes(secret))).map((text) => `${sink}: ${text}`),
  );
  expect(leaks).toEqual([]);
}

/** Call after each test. Clears fault rules and checks the invariants. */
export async function expectCleanState(harness: EmulatorHarness): Promise<void> {
  harness.sim.control.clear();
  await expectIdleInvariants(harness);
  await expectNoSecretAnywhere(harness);
}

/**
 * Once idle, leases must be released and fenced, runs paused or finished without leftover work or secrets, intents resolved, and claims equal
 * to ledger entries.
 */
export async function expectIdleInvariants(harness: EmulatorHarness): Promise<void> {
  await harness.emulator.idle({ ignoreDelayed: true });
  const items = await everyItem(harness);
  const runs = items.filter((item) => item['item'] === 'run').map(decodeRun);
  const done = new Set(runs.filter((run) => run.phase === 'done').map((run) => `RUN#${run.id}`));
  const entriesOf = (item: Item) => entriesOfItem(item);
  const ledger = items.filter((item) => item.sk.startsWith('LEDGER#'));
  expect({
    heldLeases: items.filter(
      (item) => item.sk === 'LEASE' && (item['released'] !== true || item['sealedAt'] !== item['fence']),
    ),
    movingRuns: runs.filter((run) => !isPausedOrDone(run)),
    openIntakes: items.filter((item) => item['kind'] === 'intake' && item['status'] !== 'done'),
    leftovers: items.filter((item) => done.has(item.pk) && (item.sk === 'SEALED' || item.sk.startsWith('OPEN#'))),
    intents: ledger.flatMap(entriesOf).filter((entry) => entry.createdBy === 'intent'),
    dead: Object.entries(await harness.emulator.queueDepths()).filter(
      ([id, depth]) => id.includes('Dead') && depth.visible + depth.inFlight > 0,
    ),
  }).toEqual({ heldLeases: [], movingRuns: [], openIntakes: [], leftovers: [], intents: [], dead: [] });

  const owned = ledger.flatMap((item) =>
    withoutUses(items, item).map((entry) => `${identityHash(entry)} ${item.pk.slice('SCOPE#'.length)} ${item['line']}`),
  );
  const claimed = items
    .filter((item) => item.sk === 'CLAIM')
    .map((item) => `${item.pk.slice('CLAIM#'.length)} ${item['scope']} ${item['line']}`);
  expect(claimed.sort()).toEqual(owned.sort());
}

/** I6: each of a pull request's receipts holds the digest of the previous one. Returns the receipts, oldest first. */
export async function expectChain(
  harness: EmulatorHarness,
  pull: { readonly number: number },
): Promise<LatestReceipt[]> {
  const versions = await everyVersion(harness, 'receipts/');
  const links = versions.filter(({ key }) => key.endsWith(`/pr-${pull.number}/latest.json`)).map(({ body }) => body);
  const receipts = links.map((body) => JSON.parse(body) as LatestReceipt);
  expect(receipts.length).toBeGreaterThan(0);
  expect(receipts.map((receipt) => receipt.previous)).toEqual([null, ...links.slice(0, -1).map(sha256)]);
  return receipts;
}
