import { mark, short, writesSince } from '../../../functions/demo/actions/pull-requests.ts';
import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { untilIdle } from '../../../functions/demo/context/context.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { reportCodec } from '../../../shared/model/run/report-codec.ts';
import { installationName } from '../cdk.ts';
import type { Checkout, Document } from '../checkout.ts';
import type { Person } from '../person.ts';

const here = ['--installation', installationName];
const there = ['--env', 'production', ...here];

/** One variable of the live site. */
export const livePlan = (mode: string): string => `version: 1
providers:
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - { id: live, adapter: vercel, op: env, target: production, values: { LIVE_MODE: ${mode} } }
`;

interface JsonResult {
  readonly exit: number | null;
  readonly document: Document;
}

/** The first twelve digits of the digest that a command printed. */
export function digestIn({ exit, document }: JsonResult): string {
  const digest = String(document['digest']);
  check(
    exit === 2 && document.error?.code === 'ENV_NOT_APPROVED' && /^[0-9a-f]{64}$/.test(digest),
    'the run waits for approval and prints the digest',
    document,
  );
  return digest.slice(0, 12);
}

const receiptIn = ({ document }: JsonResult): RunReport => reportCodec.decode(document['receipt']);

/** A production release that waits in Step Functions, with approvers identified by their AWS principals. */
export const production = (checkout: Checkout, ada: Person, grace: Person): Chapter => ({
  name: 'production',
  title: 'A production release is approved from the CLI',
  after: ['terminal'],
  async run(context, page) {
    const before = mark(context);
    const nothing = (sentence: string) =>
      check(writesSince(context, before).length === 0, sentence, writesSince(context, before));
    const commit = checkout.push('main', { 'release.plan.yaml': livePlan('first') });
    const digest = digestIn(await checkout.json(grace, 'apply', ...there));
    nothing('nothing is written before approval');
    page.step(
      `grace runs lockkeeper apply --env production for ${short(commit)}`,
      'The run waits for approval in Step Functions; the command exits 2 and prints the digest',
    );

    const own = await checkout.json(grace, 'approve', digest, ...here);
    check(own.exit === 2 && own.document.error?.code === 'NOT_AN_APPROVER', 'self-approval is refused', own);
    const withdrawn = await checkout.json(grace, 'withdraw', digest, ...here);
    check(withdrawn.exit === 0, 'she can withdraw that approval', withdrawn);
    const unmapped = await checkout.json(undefined, 'approve', digest, ...here);
    check(
      unmapped.exit === 2 && unmapped.document.error?.code === 'APPROVER_NOT_A_PERSON',
      'an unmapped principal cannot approve',
      unmapped,
    );
    const wrong = await checkout.json(ada, 'approve', 'f'.repeat(12), ...here);
    check(wrong.document.error?.code === 'QUESTION_UNKNOWN', 'an unknown digest is refused', wrong);
    nothing('the refused approvals write nothing');
    page.step(
      'grace approves it herself; the root user approves it; ada approves another digest',
      'Refused with NOT_AN_APPROVER, APPROVER_NOT_A_PERSON and QUESTION_UNKNOWN; the run keeps waiting',
    );

    const approved = await checkout.json(ada, 'approve', digest, ...here);
    const receipt = receiptIn(approved);
    check(approved.exit === 0 && receipt.status === 'complete', 'the approved plan is applied', approved);
    const [decision] = receipt.decisions ?? [];
    check(
      decision?.person === 'ada' && decision.verification === 'verified',
      'the receipt names who approved it, verified',
      receipt.decisions,
    );
    check(writesSince(context, before).length > 0, 'the live variable is written');
    page.step(
      `ada runs lockkeeper approve ${digest}`,
      'Lockkeeper verifies and applies the plan; the receipt records ada’s verified approval',
    );

    await shown(checkout, ada, receipt);
    page.step(
      'ada runs lockkeeper run list, log and receipt',
      'They show the run, its events and an intact receipt chain',
    );

    await rejected(checkout, ada, grace);
    page.step(
      'ada rejects the next plan, then retries the run',
      'The first run ends as rejected; the retry requests approval again, and grace approves it in the web console',
    );

    await releaseThroughAgent(checkout, ada, grace);
    page.step(
      'grace’s agent requests a release through lockkeeper tools mcp',
      'ada runs the command that the agent hands over, and the agent reads the receipt',
    );
    await untilIdle(context);
  },
});

async function shown(checkout: Checkout, ada: Person, { run }: RunReport): Promise<void> {
  const runs = await checkout.json(ada, 'runs', ...here);
  const listed = (runs.document['runs'] as { run: string; status: string; environment: string }[]).find(
    (one) => one.run === run,
  );
  check(listed?.status === 'complete' && listed.environment === 'production', 'the run is listed', runs);
  const log = await checkout.json(ada, 'log', run, ...here);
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
  const receipt = await checkout.json(ada, 'receipt', ...there);
  check(
    receiptIn(receipt).run === run && (receipt.document['chain'] as { holds: boolean }).holds,
    'the receipt of production is shown, and its chain holds',
    receipt,
  );
}

async function rejected(checkout: Checkout, ada: Person, grace: Person): Promise<void> {
  checkout.push('main', { 'release.plan.yaml': livePlan('second') });
  const asked = await checkout.json(grace, 'apply', ...there);
  const rejection = await checkout.json(ada, 'reject', digestIn(asked), ...here);
  check(rejection.exit === 0 && receiptIn(rejection).status === 'rejected', 'the run ends as rejected', rejection);
  const again = await checkout.json(ada, 'retry', receiptIn(rejection).run, ...here);
  const approved = await checkout.browse(grace, async ({ get, post }) => {
    const { digest, plan, environment, scope } = await get('approval', { digest: digestIn(again) });
    const result = await post('approve', { digest });
    return { ...result, approvers: (await get('receipts', { plan, environment, scope })).receipts.at(-1)?.approvers };
  });
  check(
    approved.tone === 'good' && approved.approvers?.join() === 'grace',
    'the retry is applied after another user approves',
    approved,
  );
}

async function releaseThroughAgent(checkout: Checkout, ada: Person, grace: Person): Promise<void> {
  checkout.push('main', { 'release.plan.yaml': livePlan('third') });
  const { call, client } = await checkout.agent(grace, installationName);
  try {
    const request = await call<{ run: string; commands: { approve: string } }>('apply', { env: 'production' });
    check(request.error?.code === 'ENV_NOT_APPROVED', 'the agent’s run waits for approval', request);
    await checkout.json(ada, ...request.commands.approve.split(' ').slice(1));
    const { receipt } = await call<{ receipt: RunReport }>('receipt', { run: request.run });
    check(receipt.status === 'complete', 'the handed-over command applies the plan', receipt);
  } finally {
    await client.close();
  }
}
