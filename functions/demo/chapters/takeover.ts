import { PurgeQueueCommand } from '@aws-sdk/client-sqs';
import type { LineMessage } from '../../../events/line-message.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { count } from '../../../shared/render/text/labels.ts';
import type { Lease } from '../../../shared/store/lease/lease.ts';
import { callbackPlan, searchCallback } from '../actions/plans.ts';
import {
  branchesOf,
  branchNames,
  checkNoWrites,
  leaseOf,
  ledgerOf,
  mark,
  push,
  redirects,
  reportOf,
  runOf,
  short,
  untilHeld,
  writesSince,
} from '../actions/pull-requests.ts';
import { type Chapter, check, checkEqual, type Page } from '../context/chapter.ts';
import { type DemoContext, type Pull, sendLineMessage, untilIdle } from '../context/context.ts';
import { type Invocation, isAlive } from '../context/journal.ts';
import { until, untilWaiting } from '../harness/until.ts';

export const takeover: Chapter = {
  name: 'takeover',
  title: 'Two workers crash while their run holds the lease',
  after: [],
  async run(context, page) {
    const before = mark(context);
    const { dead, bodies } = await killTwoWorkers(context, page);
    const { pull, run } = await nextRun(context, page, dead);
    const creates = (path: string) =>
      writesSince(context, before).filter((write) => write.path.endsWith(path) && write.method === 'POST').length;
    checkEqual([run.outcome, run.progress.tookOver], ['complete', dead.id], 'the next run takes over and is complete');
    check((await reportOf(context, run)).tookOver === dead.id, 'its receipt says whose lease it took over');
    check(branchesOf(context, pull).length === 1, 'there is exactly one Neon branch', branchNames(context));
    const counts = [creates('/branches'), creates('/redirect_urls')];
    checkEqual(counts, [1, 1], 'the branch and the redirect were each created once');
    const callbacks = redirects(context).filter((url) => url === searchCallback);
    check(callbacks.length === 1, 'there is exactly one redirect', redirects(context));
    page.step(
      'The crashed workers left a Neon branch and a Clerk redirect',
      'The new run finds and records both instead of creating duplicates',
    );
    await redeliver(context, page, dead, pull, bodies);
    page.summary(
      `${count(bodies.length, 'worker')} are killed mid-write. The next run takes over and creates nothing twice.`,
    );
  },
};

/** Kills both workers of a run: one after Neon creates the branch, and one while the proxy holds its last ledger write. */
async function killTwoWorkers(context: DemoContext, page: Page): Promise<{ dead: Run; bodies: string[] }> {
  const { control } = context.harness.sim;
  control.rule({ provider: 'neon', on: 'GET /projects/*/branches', hold: true });
  let stuck: Invocation | undefined;
  void context.proxy
    .hold((body) => body.includes('LEDGER#callback') && body.includes('{"S":"lockkeeper"}'))
    .then(() => {
      stuck = killed(workerOf(context, 'callback'));
    });
  const pull = await push(context, 'search', 'Search with a login of its own', { 'release.plan.yaml': callbackPlan });
  const [first, second] = await Promise.all([
    untilHeld(context, 'the request for Neon’s branches').then(() => killedByNeon(context)),
    until('a worker’s last ledger write', () => stuck),
  ]);
  await untilWaiting(context.harness.emulator);
  check(![first.pid, second.pid].some(isAlive), 'both workers are dead');
  await context.linesQueue.client.send(new PurgeQueueCommand({ QueueUrl: context.linesQueue.url }));

  const dead = await runOf(context, pull.sha, (run) => run.phase === 'applying');
  page.run(dead, 'workers killed');
  check((await leaseOf(context, pull))?.holder === dead.id, 'the dead run holds the lease');
  page.step(
    `lou pushes ${short(pull.sha)}; the worker is killed (SIGKILL) just after Neon creates the branch`,
    'The ledger already holds an intent, which records the attempted write and how to find its result',
  );
  page.step(
    'A second worker is killed while its last ledger write is delayed in the network',
    'The demo purges both queue messages, so the work is not retried',
  );
  return { dead, bodies: [first, second].flatMap((one) => one.bodies) };
}

/** Has the fake Neon kill the database worker after the create and before the response. */
function killedByNeon(context: DemoContext): Invocation {
  const { control } = context.harness.sim;
  const worker = workerOf(context, 'database');
  control.rule({ provider: 'neon', on: 'POST /projects/*/branches', kill: worker.pid });
  control.release();
  return worker;
}

/** Kills at once, before the worker can retry its unanswered write. */
function killed(worker: Invocation): Invocation {
  process.kill(worker.pid, 'SIGKILL');
  return worker;
}

/** Pushes a commit whose run takes over the lease, then releases the dead worker's delayed write. */
async function nextRun(context: DemoContext, page: Page, dead: Run): Promise<{ pull: Pull; run: Run }> {
  const { control } = context.harness.sim;
  control.rule({ provider: 'clerk', on: 'GET /redirect_urls', hold: true });
  const pull = await push(context, 'search', 'Search, next try', { 'src/search.js': 'export const fast = true;\n' });
  const waiting = await runOf(context, pull.sha, (run) => run.timers.leaseRetryAt !== undefined);
  const lease = (await leaseOf(context, pull)) as Lease;
  page.step(
    `lou pushes ${short(pull.sha)}`,
    `The new run waits for the lease, which expires in ${Math.ceil((lease.expiresAt - Date.now()) / 60_000)} minutes`,
  );
  await untilHeld(context, 'the takeover of the lease');
  const taken = await leaseOf(context, pull);
  const isTaken = taken?.holder === waiting.id && taken.fence === lease.fence + 1;
  check(isTaken, 'the lease is granted under the next fence', taken);

  page.step(
    'The demo advances the clock until the lease expires',
    `The new run takes the lease with fence ${taken.fence} and writes that fence to the ledger first`,
  );
  const late = await context.proxy.release();
  const isRefused = late.status === 400 && late.body.includes('ConditionalCheckFailed');
  check(isRefused, 'the late write of the dead worker is refused (I9)', `DynamoDB returned ${late.status}`);
  page.step(
    'The dead worker’s delayed write reaches DynamoDB',
    `DynamoDB rejects it, because its fence is ${lease.fence} and the ledger’s is ${taken.fence}`,
  );
  control.release();
  const run = await runOf(context, pull.sha);
  page.run(run, 'took over');
  const foreign = (await ledgerOf(context, pull))
    .flatMap((line) => line.entries)
    .filter((entry) => entry.createdBy === 'intent' || entry.id === undefined);
  check(dead.id !== run.id && foreign.length === 0, 'no intent is left', foreign);
  return { pull, run };
}

/** SQS may deliver any message twice, also one that was thought lost. */
async function redeliver(context: DemoContext, page: Page, dead: Run, pull: Pull, bodies: string[]): Promise<void> {
  const before = mark(context);
  const ledger = JSON.stringify(await ledgerOf(context, pull));
  for (const body of bodies) await sendLineMessage(context, body);
  const ended = await runOf(context, dead.commit, (run) => run.phase === 'done');
  await untilIdle(context);
  page.run(ended, 'LOCK_LOST');
  check(ended.outcome === 'fenced-out', 'the dead run ends fenced out', ended.outcome);
  checkNoWrites(context, before, 'it writes nothing at any provider');
  check(JSON.stringify(await ledgerOf(context, pull)) === ledger, 'it writes nothing in the ledger');
  page.step(
    'SQS delivers duplicates of the purged messages',
    'The old run has lost its lease, so it ends as fenced-out without writing',
  );
}

function workerOf(context: DemoContext, line: string): Invocation {
  const found = context.journal
    .invocations()
    .find((one) => !one.over && one.bodies.some((body) => (JSON.parse(body) as LineMessage).line === line));
  check(found !== undefined, `a worker is running line ${line}`);
  return found;
}
