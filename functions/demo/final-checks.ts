import { demo } from '../../infra/simulator/seed.ts';
import { sha256 } from '../../shared/json/sha256.ts';
import { reportOfJson } from '../../shared/model/run/report-codec.ts';
import { latestKey } from '../../shared/store/receipts/chain.ts';
import type { LatestReceipt } from '../../shared/store/receipts/receipt.ts';
import { everySink, leaksIn } from './actions/leaks.ts';
import { productionScope } from './actions/production.ts';
import { checksOf, commentsOf, leaseOf, ledgerOf, readScopeLease } from './actions/pull-requests.ts';
import { check } from './context/chapter.ts';
import { type DemoContext, untilIdle } from './context/context.ts';
import { everyVersion } from './harness/stored.ts';

/** Checks the invariants that must hold after any selection of chapters. @throws DemoFailed */
export async function checkFinalState(context: DemoContext): Promise<string[]> {
  await untilIdle(context);
  const proven: string[] = [];
  const prove = (holds: boolean, sentence: string, instead?: unknown) => {
    check(holds, sentence, instead);
    proven.push(sentence);
  };
  const depths = await context.harness.emulator.queueDepths();
  const dead = Object.entries(depths).reduce(
    (sum, [id, { visible, inFlight }]) => sum + (id.includes('Dead') ? visible + inFlight : 0),
    0,
  );
  prove(dead === 0, 'the dead-letter queues are empty', dead);

  const runs = await context.harness.runs();
  for (const pull of context.pulls.values()) {
    const lease = await leaseOf(context, pull);
    check(lease === undefined || lease.released, `the lease of pr-${pull.number} is released`, lease);
    const markers = commentsOf(context, pull).map(({ body }) => /^<!-- .* -->/.exec(body)?.[0]);
    check(
      markers.length > 0 && new Set(markers).size === markers.length,
      `#${pull.number} has one comment of each kind`,
      markers,
    );
    await checkReceiptChain(context, `preview/pr-${pull.number}`);
    const intents = (await ledgerOf(context, pull))
      .flatMap((line) => line.entries)
      .filter((entry) => entry.createdBy === 'intent');
    check(intents.length === 0, `no intent is left in pr-${pull.number}`, intents);
  }
  if (runs.some((run) => run.environment === 'production')) {
    check((await readScopeLease(context, productionScope))?.released === true, 'the production lease is released');
    await checkReceiptChain(context, 'production/main');
  }
  for (const commit of new Set(runs.map((run) => run.commit))) {
    const checks = checksOf(context, commit);
    const waits = (id: string): boolean => runs.some((run) => run.id === id && run.phase === 'waiting');
    const stuck = checks
      .filter(({ status, externalId }) => status !== 'completed' && !waits(externalId))
      .map(({ name }) => name);
    check(
      checks.length > 0 && stuck.length === 0,
      `commit ${commit.slice(0, 7)} has check runs, and only those of waiting runs are in progress`,
      stuck,
    );
  }
  prove(true, 'all leases are released and no write is left unfinished');
  prove(true, 'each pull request has one comment per environment, and finished runs have completed their checks');
  prove(true, 'the receipts form an unbroken hash chain');
  const receipts = (await versionsOf(context, 'receipts/')).filter((body) => body.startsWith('{'));
  const unverified = receipts
    .flatMap((body) => reportOfJson(body).decisions ?? [])
    .filter(({ verification }) => verification !== 'verified');
  prove(
    unverified.length === 0,
    'every approval in a receipt comes from a verified person other than the author',
    unverified,
  );
  const denied = context.harness.emulator.judged().filter(({ allowed }) => !allowed);
  if (context.harness.emulator.judged().length > 0)
    prove(denied.length === 0, 'every AWS call was allowed by the caller’s IAM role', denied);
  const leaks = leaksIn(context, await everySink(context));
  prove(
    leaks.length === 0,
    'no secret appears in the table, bucket, GitHub, Slack, queue messages or logs, plain or encoded',
    leaks,
  );
  return proven;
}

/** Every version of `latest.json` names the digest of the one it replaced (P5). */
async function checkReceiptChain(context: DemoContext, scope: string): Promise<void> {
  const bodies = await versionsOf(context, latestKey(`${demo.repositoryId}/main/${scope}`));
  check(bodies.length > 0, `${scope} has a receipt`);
  for (const [at, body] of bodies.entries()) {
    const wanted = at === 0 ? null : sha256(String(bodies[at - 1]));
    check(
      (JSON.parse(body) as LatestReceipt).previous === wanted,
      `receipt ${at + 1} of ${scope} links to the previous receipt`,
    );
  }
}

const versionsOf = async ({ harness }: DemoContext, prefix: string): Promise<string[]> =>
  (await everyVersion(harness, prefix)).map(({ body }) => body);
