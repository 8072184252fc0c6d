import { mark, short, writesSince } from '../../../functions/demo/actions/pull-requests.ts';
import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { untilIdle } from '../../../functions/demo/context/context.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { installationName } from '../cdk.ts';
import type { Checkout } from '../checkout.ts';
import type { Person } from '../person.ts';

const here = ['--installation', installationName];
const planFile = 'release.plan.yaml';

/** One variable on the current branch. */
const variablePlan = (mode: string): string => `version: 1
providers:
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - { id: mode, adapter: vercel, op: env, values: { TERMINAL_MODE: ${mode}, STRIPE_KEY: { secret: env://STRIPE_KEY } } }
`;

/** A policy that maps approvers to their AWS principals. */
const policyOf = (...people: readonly Person[]): string => `version: 1
stack: ${installationName}
environments:
  production:
    approvers:
${people.map(({ github, principal }) => `      - github: ${github}\n        aws: ${principal}\n`).join('')}`;

export const terminal = (checkout: Checkout, ada: Person, grace: Person): Chapter => ({
  name: 'terminal',
  title: 'The CLI runs commands through the installation',
  after: [],
  async run(context, page) {
    checkout.push('main', { 'lockkeeper.yaml': policyOf(ada, grace) });
    const commit = checkout.push('terminal', { [planFile]: variablePlan('first') });
    const before = mark(context);

    const second = await checkout.json(ada, 'apply');
    check(second.exit === 2 && second.document.error?.code === 'STACK_EXISTS', 'a second ledger is refused', second);
    page.step(
      'lockkeeper.yaml names an installation, and ada runs lockkeeper apply without --installation',
      `Refused with STACK_EXISTS. ${second.document.error.hint}`,
    );

    const unmapped = await checkout.json(undefined, 'apply', ...here);
    check(
      unmapped.exit === 2 && unmapped.document.error?.code === 'APPROVER_NOT_A_PERSON',
      'an unmapped principal is refused',
      unmapped,
    );
    checkout.write({ [planFile]: variablePlan('dirty') });
    const dirty = await checkout.json(ada, 'apply', ...here);
    check(
      dirty.exit === 2 && dirty.document.error?.code === 'COMMIT_NOT_PUSHED',
      'a dirty plan file is refused',
      dirty,
    );
    checkout.git('checkout', '--quiet', '--', planFile);
    const elsewhere = await checkout.json(ada, 'apply', '--installation', 'Nowhere');
    check(elsewhere.document.error?.code === 'STACK_EXISTS', 'a different installation is refused', elsewhere);
    check(
      writesSince(context, before).length === 0,
      'the refused commands write nothing',
      writesSince(context, before),
    );
    page.step(
      'The command runs as the root user, with an uncommitted plan file, and with the wrong --installation',
      'Refused with APPROVER_NOT_A_PERSON, COMMIT_NOT_PUSHED and STACK_EXISTS',
    );

    const plan = await checkout.json(ada, 'plan', ...here);
    check(plan.exit === 0, 'the plan is made', plan);
    const applied = await checkout.json(ada, 'apply', ...here);
    const receipt = applied.document['receipt'] as RunReport;
    check(
      applied.exit === 0 && receipt.status === 'complete' && receipt.commit === commit,
      'the installation applies the pushed commit',
      applied,
    );
    check(writesSince(context, before).length > 0, 'the functions have written at Vercel');
    await untilIdle(context);
    const again = mark(context);
    const unchanged = await checkout.json(ada, 'apply', ...here);
    check(
      unchanged.exit === 0 && writesSince(context, again).length === 0,
      'a second apply writes nothing (I3)',
      unchanged,
    );
    page.step(
      `ada pushes ${short(commit)} and runs lockkeeper apply --installation ${installationName}`,
      'The deployed functions apply it; a second apply changes nothing',
    );

    await checkConnectionErrors(checkout, ada);
    page.step(
      'A command runs without credentials, against a missing stack, and against an unrelated stack',
      'It fails with AWS_ACCESS or STACK_UNKNOWN and a hint, without a stack trace',
    );

    await checkQueries(checkout, ada, receipt);
    page.step(
      'lockkeeper run list, log, show and receipt --installation',
      'They show three runs, a run log, the managed resources and an intact receipt chain',
    );

    const destroyed = await checkout.json(ada, 'destroy', ...here);
    check(destroyed.exit === 0, 'destroy succeeds', destroyed);
    page.step('lockkeeper destroy --installation', 'The branch’s resources are destroyed');
    await untilIdle(context);
  },
});

async function checkConnectionErrors(checkout: Checkout, ada: Person): Promise<void> {
  const without = {
    ...ada,
    credentials: {
      AWS_ACCESS_KEY_ID: '',
      AWS_SECRET_ACCESS_KEY: '',
      AWS_CONFIG_FILE: '/dev/null',
      AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    },
  };
  const unknown = await checkout.json(without, 'runs', ...here);
  check(unknown.exit === 1 && unknown.document.error?.code === 'AWS_ACCESS', 'no credentials', unknown);
  const nowhere = await checkout.json(ada, 'runs', '--installation', 'Nowhere');
  check(nowhere.exit === 2 && nowhere.document.error?.code === 'STACK_UNKNOWN', 'no such stack', nowhere);
  const foreign = await checkout.json(ada, 'runs', '--installation', 'CDKToolkit');
  check(
    foreign.document.error?.code === 'STACK_UNKNOWN' && foreign.document.error.message.includes('TableName'),
    'an unrelated stack is refused',
    foreign,
  );
  const said = await checkout.type(without, 'runs', ...here);
  check(
    said.exit === 1 && /^error AWS_ACCESS .*\n {4}\S.*\n$/.test(said.stderr),
    'one problem and one hint, no stack trace',
    said,
  );
}

async function checkQueries(checkout: Checkout, ada: Person, receipt: RunReport): Promise<void> {
  const runs = await checkout.json(ada, 'runs', ...here);
  const listed = (runs.document['runs'] as { run: string; scope: string }[]).filter(
    ({ scope }) => scope === 'branch-terminal',
  );
  check(
    runs.document['repository'] === String(demo.repositoryId) && listed.length === 3,
    'the plan and both applies are listed under the repository id',
    runs,
  );
  const log = await checkout.json(ada, 'log', receipt.run.slice(0, 12), ...here);
  const events = (log.document['events'] as { event: string }[]).map(({ event }) => event);
  check(events.includes('prepared') && events.includes('settled'), 'the log lists the run’s events', log);
  const show = await checkout.json(ada, 'show', ...here);
  check(
    (show.document['managed'] as unknown[]).length === 2 && show.document['lock'] === null,
    'show lists the managed resources and no lease holder',
    show,
  );
  const latest = await checkout.json(ada, 'receipt', ...here);
  check((latest.document['chain'] as { holds: boolean; links: number }).holds, 'the chain of receipts holds', latest);
  const one = await checkout.type(ada, 'receipt', receipt.run, ...here);
  check(one.exit === 0 && one.stdout.includes(receipt.run), 'a run’s own receipt is shown', one);
}
