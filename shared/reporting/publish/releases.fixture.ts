import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  type HarnessOptions,
  planOf,
  planPath,
} from '../../../test/support/harness/harness.ts';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import type { HostChannels } from '../../ports/code-host.ts';

export const things = (value: unknown = '1') => [{ id: 'a', things: { a: value } }];

const production = { approvers: [{ github: 'kim' }], slack: { channel: 'C0RELEASES' } };
export const policyOf = (more: object = {}): string =>
  JSON.stringify({ version: 1, environments: { production, staging: {} }, ...more });

export function harnessWith(policy = policyOf(), options: HarnessOptions = {}): Harness {
  const harness = createHarness('installation', options);
  harness.code.commit(commitOf('base'), 'lockkeeper.yaml', policy);
  harness.code.tips.set('main', commitOf('base'));
  return harness;
}

/** Pushes the merge commit of a pull request, without delivering anything. */
export async function merge(
  harness: Harness,
  number: number,
  changes: readonly object[],
  policy = policyOf(),
): Promise<string> {
  const commit = `merge ${number}`;
  harness.clock.advance(1000);
  harness.code.history.push(commitOf(commit));
  harness.code.merged.set(commitOf(commit), number);
  harness.code.commit(commitOf(commit), 'lockkeeper.yaml', policy);
  harness.code.commit(
    commitOf(commit),
    planPath,
    planOf(changes, { environments: ['preview', 'staging', 'production'] }),
  );
  return harness.push(commit);
}

export const commentsOn = ({ code }: Harness, number: number): string[] =>
  [...code.comments].flatMap(([key, body]) => (key.startsWith(`${number} `) ? [body] : []));
export const checkOn = ({ code }: Harness, commit: string, name: string) =>
  code.checks.get(`${commitOf(commit)} lockkeeper / ${name}`);
export const cardsOf = ({ slack }: Harness): string[] => slack.cards().map(({ blocks }) => textOf(blocks));

/** Refuses the code host's calls that `matches` selects. Returns a function that ends the refusals. */
export function refuse(
  harness: Harness,
  problem: Problem,
  matches: (call: string) => boolean = (call) => call === 'channels',
): () => void {
  harness.code.onAsk = (call) => {
    if (matches(call)) throw new LockkeeperError(problem);
  };
  return () => {
    harness.code.onAsk = undefined;
  };
}

export const outage: Problem = { code: 'PROVIDER_TRANSIENT', message: 'GitHub returned 502' };
export const channelsOf = ({ code }: Harness): HostChannels => code.host.channels as HostChannels;
