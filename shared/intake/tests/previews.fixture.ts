import { controlHeader } from '../../../events/control/control-codec.ts';
import { commitOf, type Harness, mona } from '../../../test/support/harness/harness.ts';
import type { PullRequest } from '../../ports/code-host.ts';

/** Makes a policy with these rules for `preview` the default branch's. */
export function limitPreviews(harness: Harness, previews: object, more: object = {}): void {
  const policy = JSON.stringify({ version: 1, events: { push: [] }, environments: { preview: { previews } }, ...more });
  harness.code.commit(commitOf(policy), 'lockkeeper.yaml', policy);
  harness.code.tips.set('main', commitOf(policy));
}

/** Queues the opening of a pull request whose preview is one thing, `pr<number>`. Its commit has the same name. */
export function openPreview(harness: Harness, number: number, more: Partial<PullRequest> = {}): Promise<string> {
  harness.pull(number, `pr${number}`, [{ id: 'a', things: { [`pr${number}`]: '1' } }]);
  editPull(harness, number, more);
  return harness.event('opened', number, `pr${number}`);
}

/** Like {@link openPreview}, with a second thing, `shared`, to which each pull request gives another value. */
export function openRival(harness: Harness, number: number, branch: string): Promise<string> {
  const name = `pr${number}`;
  harness.pull(number, name, [{ id: 'a', things: { shared: name, [name]: '1' } }]);
  editPull(harness, number, { head: { sha: commitOf(name), branch, fork: false } });
  return harness.event('opened', number, name);
}

export function editPull({ code }: Harness, number: number, change: Partial<PullRequest>): void {
  code.pulls.set(number, { ...(code.pulls.get(number) as PullRequest), ...change });
}

/** Adds or removes the label `preview`, and queues the event. */
export async function setLabel(harness: Harness, number: number, action: 'labeled' | 'unlabeled'): Promise<void> {
  editPull(harness, number, { labels: action === 'labeled' ? ['preview'] : [] });
  const pullRequest = { number, headSha: commitOf(`pr${number}`), headBranch: `feat-${number}`, fork: false };
  await harness.happens({ format: 11, event: 'pull_request', action, label: 'preview', ...mona, pullRequest });
}

/** Queues a `retry` comment. */
export async function commentRetry(harness: Harness, pullRequest: number): Promise<void> {
  harness.code.people.set('mona', 'write');
  harness.code.written.set(1, { login: 'mona', body: '/lockkeeper retry' });
  await harness.happens({
    format: 2,
    event: 'issue_comment',
    action: 'created',
    ...mona,
    comment: { pullRequest, id: 1 },
  });
}

/** Advances the clock and queues both parts of the sweep. */
export async function queueSweep(harness: Harness, minutes = 15): Promise<void> {
  harness.clock.advance(minutes * 60_000);
  await harness.sweepOnce();
  harness.queues.deliver({ queue: 'control', at: harness.clock.now(), message: controlHeader.missedEvents });
}

export async function sweepAll(harness: Harness, minutes?: number): Promise<void> {
  await queueSweep(harness, minutes);
  await harness.quiet();
}

export const thingsOf = ({ provider }: Harness): string[] =>
  provider
    .things()
    .map(({ name }) => name)
    .sort();
