/** Releases of numbered pull requests, and the ways to ask for their rollback. */

import { parseComment } from '../../../events/comments/comment-commands.ts';
import {
  anyCheckout,
  type CommandRequest,
  sendCommand,
  waitForRunId,
} from '../../../functions/cli/backends/remote/command.ts';
import { answer, principalOf, throughAws } from '../../../test/support/harness/approvals.ts';
import { stackAs } from '../../../test/support/harness/cli-api.ts';
import { commitOf, type Harness, mona, planOf, repository } from '../../../test/support/harness/harness.ts';
import { commitToChain, linesOf } from '../../../test/support/harness/promotion.ts';
import { channel } from '../../../test/support/harness/slack.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { isoNow } from '../../time/timestamps.ts';
import { members } from './holds.fixture.ts';

const entryOf = (github: keyof typeof members): object => ({
  github,
  aws: principalOf(github),
  slack: members[github],
});

/** kim and robin approve production. sam can only push. */
export const policyWith = (production: object = {}, push = ['production']): object => ({
  events: { push },
  environments: {
    staging: { approvers: [entryOf('sam')] },
    production: { approvers: [entryOf('kim'), entryOf('robin')], slack: { channel }, ...production },
  },
});

const runsOf = ({ memory }: Harness): Run[] =>
  memory
    .items((item) => item['item'] === 'run')
    .map(decodeRun)
    .sort((one, other) => one.request.startedAt.localeCompare(other.request.startedAt));

export const rollbacksOf = (harness: Harness): Run[] => runsOf(harness).filter((run) => hasPurpose(run, 'rollback'));

export const liveIn = ({ provider }: Harness, environment = 'production'): string | undefined =>
  provider.things().find(({ name }) => name === environment)?.value;

/** Merges the pull request as commit `v<number>`, and has robin approve it. */
export async function release(harness: Harness, number: number, policy = policyWith()): Promise<void> {
  const [{ code }, name] = [harness, `v${number}`];
  code.repository = { id: repository.id, defaultBranch: 'main' };
  for (const login of Object.keys(members)) code.people.set(login, 'write');
  harness.clock.advance(5000);
  commitToChain(harness, name, policy, planOf(linesOf(name)));
  const head = { sha: commitOf(`head of ${name}`), branch: name, fork: false };
  code.pulls.set(number, { number, open: false, merged: true, base: 'main', mergedAs: commitOf(name), head });
  code.merged.set(commitOf(name), number);
  await harness.push(name);
  await harness.quiet();
  for (const run of runsOf(harness).filter(({ phase }) => phase === 'awaiting'))
    await answer(harness, run, 'approve', throughAws('robin'));
}

/** Records a command as `--installation` does, bypassing fault injection. The function that it returns reads the run's id. */
export async function send(
  harness: Harness,
  login: string,
  request: Partial<CommandRequest>,
): Promise<() => Promise<string>> {
  const store = { ...harness.world(), table: harness.memory.table, queues: harness.queues.queues };
  const { owner, name } = repository;
  harness.clock.advance(1000);
  const id = await sendCommand(stackAs(store, principalOf(login)), {
    ...anyCheckout,
    owner,
    name,
    environment: 'production',
    intent: 'rollback',
    ...request,
  });
  const polling = { progress: { show: () => undefined, clear: () => undefined }, signal: AbortSignal.abort() };
  return () => waitForRunId(store, id, polling);
}

/** Returns the reply, if there is one. @param at when GitHub says that it was written. */
export async function comment(
  harness: Harness,
  pullRequest: number,
  login: string,
  text: string,
  at?: string,
): Promise<string> {
  const { code, clock } = harness;
  clock.advance(60_000);
  const [id, body, before] = [code.written.size + 1, `/lockkeeper ${text}`, new Set(code.comments.values())];
  code.written.set(id, { login, body, at: at ?? isoNow(clock) });
  const posted = { sender: { login, type: 'User' }, comment: { pullRequest, id, ...parseComment(body)?.command } };
  await harness.happens({ format: 16, event: 'issue_comment', action: 'created', ...mona, ...posted });
  await harness.quiet();
  return [...code.comments.values()].find((one) => !before.has(one) && one.includes('answer to')) ?? '';
}
