/** Actions other than issue edits: provider changes, pushes, schedules and webhooks. */

import { setFreeze } from '../../../shared/approvals/set-freeze.ts';
import { policyFrom } from '../../../shared/policy/read/read.ts';
import { sendIssueEvent } from '../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { queueDueScans } from '../../../shared/store/scans/queue-due-scans.ts';
import { repository } from '../../support/harness/harness.ts';
import { approve, commitAs, policyOf, runsOf } from './dashboard-fixture.ts';
import { type InterleavingState, issueOf, note, save } from './state.ts';

type Move = (stage: InterleavingState) => Promise<void> | void;

/** Changes, reverts or deletes a resource by hand. */
export function consoleEdit(stage: InterleavingState): void {
  const { house, random } = stage;
  const name = random.one(['x', 'y']);
  if (random.chance(0.15)) {
    note(stage, `the console deletes ${name}`);
    house.harness.provider.remove(name);
    return;
  }
  const value = random.chance(0.2) ? (house.wanted.get(name) ?? '') : `by hand ${++stage.edits}`;
  note(stage, `the console writes ${name}=${value}`);
  house.harness.provider.edit(name, value);
}

/** Pushes a commit, sometimes losing its webhook. */
async function push(stage: InterleavingState): Promise<void> {
  const { house, random } = stage;
  const commit = `s${stage.seed}c${++stage.commits}`;
  if (random.chance(0.7)) house.wanted.set(random.one(['x', 'y']), `${10 + stage.commits}`);
  commitAs(house, commit);
  const heard = random.chance(0.6);
  note(stage, `push ${commit}: ${[...house.wanted].join(' ')}${heard ? '' : ' (webhook lost)'}`);
  if (heard) await house.harness.push(commit);
}

async function schedule(stage: InterleavingState): Promise<void> {
  const { harness } = stage.house;
  note(stage, 'the schedule asks for scans');
  harness.clock.advance(3_600_000 - (harness.clock.now() % 900_000));
  await queueDueScans(harness.world(), harness.clock.now()).catch((error: unknown) =>
    note(stage, `the schedule: ${String(error)}`),
  );
}

async function command(stage: InterleavingState): Promise<void> {
  const { harness, environments } = stage.house;
  const environment = stage.random.one(environments);
  note(stage, `a terminal applies ${environment}`);
  const at = { intent: 'apply', environment, scope: 'main', branch: 'main' } as const;
  await harness
    .command({ ...at, commit: tip(stage), triggeredBy: 'alex' })
    .catch((error: unknown) => note(stage, `the terminal: ${String(error)}`));
}

/** The tip's short name, which the harness hashes into a SHA. */
const tip = ({ seed, commits }: InterleavingState): string => (commits === 0 ? 'c0' : `s${seed}c${commits}`);

async function decideSome(stage: InterleavingState): Promise<void> {
  const { harness } = stage.house;
  const asking = runsOf(harness).find(({ phase }) => phase === 'awaiting');
  if (!asking) return;
  const name = stage.random.one(['kim', 'lee']);
  note(stage, `${name} approves run ${asking.id.slice(0, 8)} in a comment`);
  // This user may already have approved a request that needs two approvals.
  await approve(harness, asking, name).catch((error: unknown) => note(stage, `the comment: ${String(error)}`));
}

async function webhook(stage: InterleavingState): Promise<void> {
  const { webhooks, random, house } = stage;
  if (webhooks.length === 0) return;
  const [login = ''] = webhooks.splice(random.below(webhooks.length), 1);
  note(stage, `the webhook of ${login}'s save arrives`);
  await sendIssueEvent(house.harness, login);
}

async function sweep(stage: InterleavingState): Promise<void> {
  note(stage, 'the sweep');
  await stage.house.harness.sweepOnce();
}

/** Freezes or unfreezes an environment. */
async function freezeSome(stage: InterleavingState): Promise<void> {
  const { random, house } = stage;
  const { harness, environments, kind } = house;
  const environment = random.one(environments);
  const said = random.chance(0.5) ? ({ until: '20m', reason: 'the demo' } as const) : 'thaw';
  note(
    stage,
    said === 'thaw' ? `the freeze of ${environment} is taken back` : `${environment} is frozen for 20 minutes`,
  );
  const place = { policy: policyFrom(policyOf(kind, environments)), repository, environment };
  const word = {
    by: { name: 'kim', through: 'github' },
    start: `s${stage.seed}w${++stage.slots}`,
    at: new Date(harness.clock.now()).toISOString(),
  } as const;
  await setFreeze(harness.world(), place, said, word).catch((error: unknown) =>
    note(stage, `the word: ${String(error)}`),
  );
}

/** Closes the issue, sometimes losing the webhook. */
async function closeIssue(stage: InterleavingState): Promise<void> {
  const { harness } = stage.house;
  const heard = stage.random.chance(0.6);
  note(stage, `kim closes the issue${heard ? '' : ' (webhook lost)'}`);
  harness.code.issues.close(issueOf(stage).number);
  if (heard) await sendIssueEvent(harness, 'kim', 'closed');
  else stage.lost.push('kim');
}

/** Entries are picked at random, so one that is listed more often is picked more often. */
const often: readonly Move[] = [
  save,
  save,
  save,
  save,
  webhook,
  webhook,
  webhook,
  consoleEdit,
  consoleEdit,
  push,
  schedule,
  command,
  decideSome,
  sweep,
];
export const moves: readonly Move[] = [...often, ...often, decideSome, freezeSome, freezeSome, closeIssue];

/** Most seeds start with scanned drift or a pending change. */
export async function begin(stage: InterleavingState): Promise<void> {
  const { random, house } = stage;
  if (random.chance(0.8)) consoleEdit(stage);
  if (random.chance(0.4)) {
    house.wanted.set(random.one(['x', 'y']), '7');
    commitAs(house, `s${stage.seed}c${++stage.commits}`);
    note(stage, 'a commit whose webhook is lost');
  }
  if (random.chance(0.9)) await schedule(stage);
  await house.harness.quiet();
}
