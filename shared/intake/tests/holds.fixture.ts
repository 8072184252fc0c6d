/** A repository whose production has three approvers, each with an AWS principal and a Slack account. */

import type { HoldAnswer, HoldRequest } from '../../../events/hold-command.ts';
import { holdCommandRequest, sendCommand, waitForHoldAnswer } from '../../../functions/cli/backends/remote/command.ts';
import { principalOf, putPolicy } from '../../../test/support/harness/approvals.ts';
import { stackAs } from '../../../test/support/harness/cli-api.ts';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import { channel } from '../../../test/support/harness/slack.ts';
import type { Hold } from '../../model/approval/hold.ts';
import { listHolds } from '../../store/holds/holds.ts';

export const members = { kim: 'U00000KIM', robin: 'U0000ROBIN', alex: 'U0000ALEX', sam: 'U0STRANGER' } as const;
const entryOf = (github: keyof typeof members): object => ({
  github,
  aws: principalOf(github),
  slack: members[github],
});

/** Commits a policy as `author`. sam can push, and approves only `sandbox`. */
export function configure(harness: Harness, production: object = {}, more: object = {}, author = 'kim'): void {
  const environments = {
    sandbox: { approvers: [entryOf('sam')] },
    staging: {},
    production: { approvers: (['kim', 'robin', 'alex'] as const).map(entryOf), slack: { channel }, ...production },
  };
  putPolicy(harness, JSON.stringify({ version: 1, environments, ...more }));
  harness.code.authors.set(harness.code.tips.get('main') ?? '', [author]);
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  for (const login of Object.keys(members)) harness.code.people.set(login, 'write');
}

/** Records a command as `--installation` does, bypassing fault injection. The function that it returns reads the answer. */
export async function send(
  harness: Harness,
  login: string,
  line: `${'hold' | 'unhold'} ${string}`,
  more: HoldRequest = {},
): Promise<() => Promise<HoldAnswer>> {
  const [verb, environment = ''] = line.split(' ') as ['hold' | 'unhold', string];
  const store = { ...harness.world(), table: harness.memory.table, queues: harness.queues.queues };
  const request = { ...(verb === 'hold' && { reason: 'errors are up' }), ...more };
  harness.clock.advance(1000);
  const id = await sendCommand(
    stackAs(store, principalOf(login)),
    holdCommandRequest(repository, verb, environment, request),
  );
  const polling = { progress: { show: () => undefined, clear: () => undefined }, signal: AbortSignal.abort() };
  return () => waitForHoldAnswer(store, id, polling);
}

export async function command(...given: Parameters<typeof send>): Promise<HoldAnswer> {
  const answer = await send(...given);
  await given[0].quiet();
  return answer();
}

export const holdsOf = ({ memory }: Harness, environment = 'production'): Promise<Hold[]> =>
  listHolds(memory.table, repository.id, environment);

export const postsOf = ({ slack }: Harness): string[] =>
  slack.state.channels.flatMap(({ messages }) => messages.map(({ text }) => text));
