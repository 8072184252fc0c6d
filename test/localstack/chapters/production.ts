import { demo } from '../../../infra/simulator/seed.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Chapter } from '../../e2e/demo/chapter.ts';
import { check } from '../../e2e/demo/expect.ts';
import { mark, short, writesSince } from '../../e2e/demo/moves.ts';
import { quiet } from '../../e2e/demo/world.ts';
import { stackName } from '../cdk.ts';
import type { Checkout, Document } from '../checkout.ts';
import type { Person } from '../person.ts';

const here = ['--stack', stackName];
const there = ['--env', 'production', ...here];

/** One variable of the live site. */
const livePlan = (mode: string): string => `version: 1
providers:
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - { id: live, adapter: vercel, op: env, target: production, values: { LIVE_MODE: ${mode} } }
`;

interface Asked {
  readonly exit: number | null;
  readonly document: Document;
}

/** The first twelve digits of the digest that a command printed. */
function digestIn({ exit, document }: Asked): string {
  const digest = String(document['digest']);
  check(
    exit === 2 && document.error?.code === 'ENV_NOT_APPROVED' && /^[0-9a-f]{64}$/.test(digest),
    'the run waits for approval and prints the digest',
    document,
  );
  return digest.slice(0, 12);
}

const receiptIn = ({ document }: Asked): RunReport => document['receipt'] as RunReport;

/** A production release that waits in Step Functions, with approvers identified by their AWS principals. */
export const production = (checkout: Checkout, ada: Person, grace: Person): Chapter => ({
  name: 'production',
  title: 'A production release is approved from the CLI',
  after: ['terminal'],
  async tell(world, page) {
    const before = mark(world);
    const nothing = (sentence: string) => check(writesSince(world, before).length === 0, sentence, writesSince(world, before));
    const commit = checkout.push('main', { 'release.plan.yaml': livePlan('first') });
    const digest = digestIn(await checkout.ask(grace, 'apply', ...there));
    nothing('nothing is written before approval');
    page.step(
      `grace runs lockkeeper apply --env production for ${short(commit)}`,
      'The run waits for approval in Step Functions; the command exits 2 and prints the digest',
    );

    const own = await checkout.ask(grace, 'approve', digest, ...here);
    check(own.exit === 2 && own.document.error?.code === 'NOT_AN_APPROVER', 'self-approval is refused', own);
    const withdrawn = await checkout.ask(grace, 'withdraw', digest, ...here);
    check(withdrawn.exit === 0, 'she can withdraw that approval', withdrawn);
    const nobody = await checkout.ask(undefined, 'approve', digest, ...here);
    check(nobody.exit === 2 && nobody.document.error?.code === 'APPROVER_NOT_A_PERSON', 'an unmapped principal cannot approve', nobody);
    const wrong = await checkout.ask(ada, 'approve', 'f'.repeat(12), ...here);
    check(wrong.document.error?.code === 'QUESTION_UNKNOWN', 'an unknown digest is refused', wrong);
    nothing('the refused approvals write nothing');
    page.step(
      'grace approves it herself; the root user approves it; ada approves another digest',
      'Refused with NOT_AN_APPROVER, APPROVER_NOT_A_PERSON and QUESTION_UNKNOWN; the run keeps waiting',
    );

    const approved = await checkout.ask(ada, 'approve', digest, ...here);
    const receipt = receiptIn(approved);
    check(approved.exit === 0 && receipt.status === 'complete', 'the approved plan is applied', approved);
    const [decision] = receipt.decisions ?? [];
    check(decision?.person === 'ada' && decision.standing === 'verified', 'the receipt names who approved it, verified', receipt.decisions);
    check(writesSince(world, before).length > 0, 'the live variable is written');
    page.step(`ada runs lockkeeper approve ${digest}`, 'Lockkeeper verifies and applies the plan; the receipt records ada’s verified approval');

    await shown(checkout, ada, receipt);
    page.step('ada runs lockkeeper runs, log and receipt', 'They show the run, its events and an intact receipt chain');

    await rejected(checkout, ada, grace);
    page.step('ada rejects the next plan, then retries the run', 'The first run ends as rejected; the retry requests approval again, and grace approves it');
    await quiet(world);
  },
});

async function shown(checkout: Checkout, ada: Person, { run }: RunReport): Promise<void> {
  const runs = await checkout.ask(ada, 'runs', ...here);
  const listed = (runs.document['runs'] as { run: string; status: string; environment: string }[]).find((one) => one.run === run);
  check(listed?.status === 'complete' && listed.environment === 'production', 'the run is listed', runs);
  const log = await checkout.ask(ada, 'log', run, ...here);
  check(
    (log.document['events'] as { event: string }[]).some(({ event }) => event === 'asked'),
    'the log records the approval request',
    log,
  );
  const events = log.document['events'] as { event: string; detail?: string }[];
  check(
    events.some(({ event, detail }) => event === 'withdrawn' && detail === 'by grace'),
    'its log names who withdrew',
    log,
  );
  const receipt = await checkout.ask(ada, 'receipt', ...there);
  check(
    receiptIn(receipt).run === run && (receipt.document['chain'] as { holds: boolean }).holds,
    'the receipt of production is shown, and its chain holds',
    receipt,
  );
}

async function rejected(checkout: Checkout, ada: Person, grace: Person): Promise<void> {
  checkout.push('main', { 'release.plan.yaml': livePlan('second') });
  const asked = await checkout.ask(grace, 'apply', ...there);
  const rejection = await checkout.ask(ada, 'reject', digestIn(asked), ...here);
  check(rejection.exit === 0 && receiptIn(rejection).status === 'rejected', 'the run ends as rejected', rejection);
  const again = await checkout.ask(ada, 'retry', receiptIn(rejection).run, ...here);
  const approved = await checkout.ask(grace, 'approve', digestIn(again), ...here);
  check(approved.exit === 0 && receiptIn(approved).status === 'complete', 'the retry is applied after another user approves', approved);
}
