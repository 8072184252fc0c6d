import { demo } from '../../infra/simulator/seed.ts';
import { sha256 } from '../../shared/json/sha256.ts';
import { reportOfJson } from '../../shared/model/run/report-codec.ts';
import { latestKey } from '../../shared/store/receipts/chain.ts';
import { gateEventsRoot } from '../../shared/store/receipts/gate-event.ts';
import type { LatestReceipt } from '../../shared/store/receipts/receipt.ts';
import { everySink, leaksIn } from './actions/leaks.ts';
import { productionScope } from './actions/production.ts';
import { checksOf, commentsOf, leaseOf, ledgerOf, readScopeLease, short } from './actions/pull-requests.ts';
import { check, checkEqual } from './context/chapter.ts';
import { type DemoContext, untilIdle } from './context/context.ts';
import { everyVersion } from './harness/stored.ts';

/** Checks the invariants that must hold after any selection of chapters. @throws DemoFailed */
export async function checkFinalState(context: DemoContext): Promise<string[]> {
  await untilIdle(context);
  const proven: string[] = [];
  const prove = (violations: readonly unknown[], sentence: string): void => {
    checkEqual(violations, [], sentence);
    proven.push(sentence);
  };
  const depths = Object.entries(await context.harness.emulator.queueDepths());
  const dead = depths.filter(([id, { visible, inFlight }]) => id.includes('Dead') && visible + inFlight > 0);
  prove(dead, 'the dead-letter queues are empty');

  const runs = await context.harness.runs();
  for (const pull of context.pulls.values()) {
    const lease = await leaseOf(context, pull);
    check(lease === undefined || lease.released, `the lease of pr-${pull.number} is released`, lease);
    const markers = commentsOf(context, pull).map(({ body }) => /^<!-- .* -->/.exec(body)?.[0]);
    const areDistinct = markers.length > 0 && new Set(markers).size === markers.length;
    check(areDistinct, `#${pull.number} has one comment of each kind`, markers);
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
    const sentence = `commit ${short(commit)} has check runs, and only those of waiting runs are in progress`;
    check(checks.length > 0 && stuck.length === 0, sentence, stuck);
  }
  proven.push(
    'all leases are released and no write is left unfinished',
    'each pull request has one comment per environment, and finished runs have completed their checks',
    'the receipts form an unbroken hash chain',
  );
  const receipts = (await everyVersion(context.harness, 'receipts/')).flatMap(({ key, body }) =>
    body.startsWith('{') && !key.startsWith(gateEventsRoot) ? [body] : [],
  );
  const unverified = receipts
    .map((body) => reportOfJson(body))
    // A receipt that `state copy` brought keeps the id, and the approvals, of the store that wrote it.
    .flatMap(({ repository, decisions = [] }) => (repository.id === String(demo.repositoryId) ? decisions : []))
    .filter(({ verification }) => verification !== 'verified');
  prove(unverified, 'every approval in a receipt comes from a verified person other than the author');
  const calls = context.harness.emulator.judged();
  const denied = calls.filter(({ allowed }) => !allowed);
  if (calls.length > 0) prove(denied, 'every AWS call was allowed by the caller’s IAM role');
  const leaks = leaksIn(context, await everySink(context));
  prove(leaks, 'no secret appears in the table, bucket, GitHub, Slack, queue messages or logs, plain or encoded');
  return proven;
}

/** Every version of `latest.json` names the digest of the one it replaced (P5). */
async function checkReceiptChain(context: DemoContext, scope: string): Promise<void> {
  const bodies = await versionsOf(context, latestKey(`${demo.repositoryId}/main/${scope}`));
  check(bodies.length > 0, `${scope} has a receipt`);
  for (const [at, body] of bodies.entries()) {
    const wanted = at === 0 ? null : sha256(String(bodies[at - 1]));
    const { previous } = JSON.parse(body) as LatestReceipt;
    check(previous === wanted, `receipt ${at + 1} of ${scope} links to the previous receipt`);
  }
}

const versionsOf = async ({ harness }: DemoContext, prefix: string): Promise<string[]> =>
  (await everyVersion(harness, prefix)).map(({ body }) => body);
