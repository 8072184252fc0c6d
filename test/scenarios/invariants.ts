/** Invariants checked after every step of every scenario. */

import { canonicalJson } from '../../shared/json/canonical-json.ts';
import { type Entry, isOneTimeEntry } from '../../shared/model/ledger/entry.ts';
import { identityHash } from '../../shared/model/ledger/identity.ts';
import { checkWaitOf } from '../../shared/model/run/check-wait.ts';
import type { RunLine } from '../../shared/model/run/lines/run-line.ts';
import { type Run, runScope } from '../../shared/model/run/run.ts';
import { decodeRun } from '../../shared/model/run/run-codec.ts';
import type { Item } from '../../shared/ports/table.ts';
import { verifyChain } from '../../shared/store/receipts/verify-chain.ts';
import { scopePartition } from '../../shared/table/keys.ts';
import { entriesOfItem } from '../support/invariants/entries.ts';
import { decryptableRunItems } from '../support/invariants/run-secrets.ts';
import { withoutUses } from '../support/invariants/uses.ts';
import { drainQueues, type ScenarioFixture } from './fixture.ts';

const isLedger = (item: Item): boolean => item.sk.startsWith('LEDGER#');
const entriesIn = (items: readonly Item[]): Entry[] => items.filter(isLedger).flatMap((item) => entriesOfItem(item));

/** Provider resources and ledger contents at one point in time. */
export interface Snapshot {
  /** Every resource as JSON, by its provider's id. */
  readonly resources: ReadonlyMap<string, string>;
  readonly managed: ReadonlySet<string>;
  readonly ledger: string;
}

export function snapshot({ house }: ScenarioFixture): Snapshot {
  const neon = house.sim.stateOf('neon');
  const vercel = house.sim.stateOf('vercel');
  const clerk = house.sim.stateOf('clerk');
  const rest = house.sim.stateOf('rest');
  const branches = neon.projects.flatMap((project) =>
    project.branches.map(({ updatedAt: _, readyAt: __, ...branch }) => branch),
  );
  const resources = [...branches, ...vercel.projects.flatMap(({ variables }) => variables), ...clerk.redirects];
  const objects = rest.objects.flatMap(({ body, deleted }) =>
    typeof body['id'] === 'string' && !deleted ? [[body['id'], JSON.stringify(body)] as const] : [],
  );
  const items = house.memory.items(isLedger);
  const entries = entriesIn(items);
  return {
    resources: new Map([...resources.map((resource) => [resource.id, JSON.stringify(resource)] as const), ...objects]),
    managed: new Set(entries.flatMap(({ id }) => id ?? [])),
    ledger: JSON.stringify(items.map(({ pk, sk, entries }) => [pk, sk, entries])),
  };
}

/** I5: unmanaged resources are unchanged. */
export function unmanagedChanges(was: Snapshot, is: Snapshot): string[] {
  return [...was.resources].flatMap(([id, before]) => {
    if (was.managed.has(id) || is.managed.has(id)) return [];
    const now = is.resources.get(id);
    return now === before
      ? []
      : [
          `I5: an unmanaged resource ${now === undefined ? 'is gone' : 'was changed'}: ${before}${now === undefined ? '' : ` → ${now}`}`,
        ];
  });
}

/** I6: every receipt chain parses and has no gap. Skipped if the scenario tampers with receipts. */
export async function brokenChains({ house }: ScenarioFixture, tampered: boolean): Promise<string[]> {
  if (tampered) return [];
  const keys = house.bucket.keys().filter((key) => /^receipts\/.*\/latest\.json$/.test(key));
  const found = await Promise.all(
    keys.map((key) => verifyChain(house.bucket.objects, key.replace(/^receipts\//, '').replace(/\/latest\.json$/, ''))),
  );
  return found.flatMap((chain) => (chain?.broken === undefined ? [] : [`I6: ${chain.broken}`]));
}

/** Once idle, no lease, work item or intent remains, and claims match ledger entries. */
export function leftoverState({ house }: ScenarioFixture): string[] {
  const items = house.memory.items();
  const runs = items.filter((item) => item['item'] === 'run').map(decodeRun);
  const active = runs.filter((run) => !['done', 'waiting', 'awaiting'].includes(run.phase) && !checkWaitOf(run));
  if (active.length > 0) return active.map(({ id, phase }) => `I11: run ${id} is stuck in phase ${phase}`);
  const done = new Set(runs.filter(({ phase }) => phase === 'done').map(({ id }) => `RUN#${id}`));
  const held = items.filter(
    (item) => item.sk === 'LEASE' && item['released'] !== true && runs.some(({ id }) => id === item['holder']),
  );
  const sealed = new Set(decryptableRunItems(items));
  const left = items.filter((item) => done.has(item.pk) && (item.sk.startsWith('OPEN#') || sealed.has(item)));
  const owned = items.filter(isLedger).flatMap((item) =>
    // One-time actions have no provider resource, and so no claim.
    withoutUses(items, item)
      .filter((entry) => !isOneTimeEntry(entry))
      .map((entry) => `${identityHash(entry)} ${item.pk.slice('SCOPE#'.length)} ${String(item['line'])}`),
  );
  const claimed = items
    .filter(({ sk }) => sk === 'CLAIM')
    .map((item) => `${item.pk.slice('CLAIM#'.length)} ${String(item['scope'])} ${String(item['line'])}`);
  return [
    ...held.map(({ pk }) => `P3: the lease ${pk} was not released`),
    ...left.map(({ pk, sk }) => `P1: ${pk} ${sk} was left over`),
    ...entriesIn(items)
      .filter(({ createdBy }) => createdBy === 'intent')
      .map(({ key }) => `P4: an intent over ${key} was left open`),
    ...claimed.filter((one) => !owned.includes(one)).map((one) => `P4: a claim without an entry: ${one}`),
    ...owned.filter((one) => !claimed.includes(one)).map((one) => `P4: an entry without a claim: ${one}`),
  ];
}

/** After any apply, no resource listed in a line's result is an orphan. */
export function wrongOrphans({ house }: ScenarioFixture, run: Run | undefined): string[] {
  if (run?.phase !== 'done' || run.kind !== 'apply') return [];
  const items = house.memory.items();
  const lines = items.filter(
    (item) => item.pk === `RUN#${run.id}` && item.sk.startsWith('LINE#'),
  ) as unknown as RunLine[];
  // A line that a rollback leaves out lists what the earlier commit would have used.
  const named = lines
    .filter(({ result }) => !result?.stays)
    .flatMap(
      ({ spec, result, applied }) =>
        (applied ?? result)?.changes.map(({ key }) => `${spec.id} ${key} ${canonicalJson(spec.account ?? {})}`) ?? [],
    );
  const orphans = items.filter(isLedger).flatMap((item) =>
    item.pk === scopePartition(runScope(run))
      ? entriesOfItem(item)
          .filter(({ orphan }) => orphan)
          .map(({ key, account }) => `${String(item['line'])} ${key} ${canonicalJson(account)}`)
      : [],
  );
  return orphans.filter((one) => named.includes(one)).map((one) => `a planned resource became an orphan: ${one}`);
}

/** I10: the last webhook and the last messages, delivered once more, change nothing. */
export async function changedByReplay(fixture: ScenarioFixture, sentBefore: number): Promise<string[]> {
  const { house } = fixture;
  const was = snapshot(fixture);
  const runs = () => JSON.stringify(house.runs().map(({ id, phase, outcome, round }) => [id, phase, outcome, round]));
  const runsBefore = runs();
  const writes =
    house.sim.writes().length -
    house.sim.writes({ provider: 'github' }).length -
    house.sim.writes({ provider: 'slack' }).length;
  for (const message of house.queues.sent.slice(sentBefore).slice(-4)) house.queues.deliver(message);
  if (fixture.last) await house.webhook(fixture.last.hook, fixture.last.delivery);
  if (fixture.lastClick) await house.click(fixture.lastClick);
  await drainQueues(fixture, {});
  const is = snapshot(fixture);
  const wrote =
    house.sim.writes().length -
    house.sim.writes({ provider: 'github' }).length -
    house.sim.writes({ provider: 'slack' }).length -
    writes;
  return [
    ...(wrote > 0 ? [`I10: delivered again, a message wrote ${wrote} times to a provider`] : []),
    ...(is.ledger === was.ledger
      ? []
      : [`I10: delivered again, a message changed the ledger: ${was.ledger} → ${is.ledger}`]),
    ...(runs() === runsBefore ? [] : [`I10: delivered again, a message changed a run: ${runsBefore} → ${runs()}`]),
  ];
}
