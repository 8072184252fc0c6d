/** The harness and history on which the model explorer operates. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { ProviderHttp, ProviderRequest } from '../../../shared/http/request.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { runIdOf } from '../../../shared/store/runs/create-run.ts';
import { principalOf } from '../../support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, planOf, planPath, scopeOf } from '../../support/harness/harness.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import type { ExampleProvider } from '../../support/ports/example-provider.ts';
import type { Queued } from '../../support/ports/memory-queues.ts';
import { addRego, conftestPorts } from './conftest.ts';
import { rulesOf } from './rules.ts';
import type { Setting } from './settings.ts';

export interface ObservedDecision {
  readonly run: string;
  readonly q: number;
  readonly digest: string;
  readonly person: string;
  readonly verdict: 'approve' | 'reject';
  /** Made before the approval check started. */
  readonly inTime: boolean;
}

export interface WindowHistory {
  readonly is?: 'closed' | 'reopened';
  /** The runs that may write at the closed window: they had started, or an approver gave them a hotfix. */
  readonly exempt: readonly string[];
  /** The runs that were shown as approved and waiting when the days passed. */
  readonly kept?: readonly string[];
}

/** The clock starts on Thursday, 1 January, at 00:00. A closed window lasts longer than a request. */
const modelWindows = [{ allow: 'Thu 00:00-06:00', zone: 'UTC' }];

export interface History {
  readonly said: readonly ObservedDecision[];
  /** The creating run, by provider id. */
  readonly made: ReadonlyMap<string, string>;
  /** The provider rejects writes to x. */
  readonly refusing: boolean;
  /** Something was changed outside the run. */
  readonly moved: boolean;
  /** Commit one's deployment event has been sent. */
  readonly deployed?: boolean;
  /** Expired approvals, as run id and request number. */
  readonly over?: readonly string[];
  /** Set during a freeze: the approvals consumed before it, which may continue. */
  readonly frozen?: readonly string[];
  readonly window?: WindowHistory;
}

/** What a function was called with. */
interface Work {
  readonly message: Queued['message'];
  /** The line first started after its round went stale, or its run was cancelled. */
  readonly late: boolean;
}

export interface ModelState {
  readonly harness: Harness;
  readonly setting: Setting;
  past: History;
  /** Violations on the current path. */
  broken: string[];
  /** The current invocation. */
  readonly working: AsyncLocalStorage<Work>;
}

export const scope = scopeOf('main', 'production');
/** The run that a commit's push starts. */
export const runOfCommit = (commit: string): string =>
  runIdOf(commit, { plan: { name: 'main' }, environment: 'production' });

export const emptyHistory: History = { said: [], made: new Map(), refusing: false, moved: false };

export function createModelState(
  setting: Setting,
  judgeWrite: (stage: ModelState, sent: Sent) => readonly string[],
): ModelState {
  const working = new AsyncLocalStorage<Work>();
  const parts: { provider?: ExampleProvider } = {};
  const watched: ProviderHttp = {
    send: async <T>(request: ProviderRequest<T>) => {
      const provider = parts.provider as ExampleProvider;
      if (request.method === 'GET') return provider.http.send(request);
      const sent = sentBy(stage, request);
      stage.broken.push(...judgeWrite(stage, sent));
      if (stage.past.refusing && sent.name === 'x')
        throw new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'the provider does not take it' });
      const answer = await provider.http.send(request);
      if (request.method === 'POST')
        stage.past = { ...stage.past, made: new Map(stage.past.made).set((answer as { id: string }).id, sent.run.id) };
      return answer;
    },
  };
  const harness = createHarness(setting.mode, { provider: watched, ...conftestPorts(setting) });
  addRego(harness, setting);
  parts.provider = harness.provider;
  const stage: ModelState = { harness, setting, past: emptyHistory, broken: [], working };
  return stage;
}

/** A request that is about to reach the provider. */
export interface Sent {
  readonly method: string;
  readonly name: string;
  /** The resource id; undefined for a create. */
  readonly id: string | undefined;
  readonly to: string | undefined;
  readonly from: string | undefined;
  readonly run: Run;
  readonly line: string;
  readonly late: boolean;
}

function sentBy({ harness, working }: ModelState, { method, path, body }: ProviderRequest<unknown>): Sent {
  const id = path.split('/')[1];
  const found = harness.provider.things().find((one) => one.id === id);
  const { name, value } = (body ?? {}) as { name?: string; value?: string };
  const work = working.getStore();
  const message = work?.message as { run: string; line?: string };
  const run = storedRun(harness.memory.peek(`RUN#${message.run}`, 'META'));
  return {
    method,
    name: found?.name ?? name ?? '',
    id,
    to: value,
    from: found?.value,
    run,
    line: message.line ?? '',
    late: work?.late === true,
  };
}

export async function deliver({ harness, working }: ModelState, message: Queued): Promise<void> {
  await working.run({ message: message.message, late: isLate(harness, message) }, () => harness.deliver(message));
}

function isLate({ memory }: Harness, { queue, message }: Queued): boolean {
  if (queue !== 'lines') return false;
  const stopping = memory.peek(`RUN#${message.run}`, 'META')?.['stopping'] as Run['progress']['stopping'];
  if (stopping?.cause === 'cancelled') return true;
  const line = memory.peek(`RUN#${message.run}`, `LINE#${message.line}`);
  return line?.['attempt'] === 0 && memory.peek(`RUN#${message.run}`, `STALE#${message.round}`) !== undefined;
}

/** Delivers until the queues are empty. */
export const quiet = (stage: ModelState): Promise<void> => until(stage, async () => false);

/** Delivers until the condition holds or the queues are empty. */
export async function until(stage: ModelState, holds: () => Promise<boolean>): Promise<void> {
  const { harness } = stage;
  for (
    let at = harness.queues.nextAt(), count = 0;
    at !== undefined && !(await holds());
    at = harness.queues.nextAt(), count += 1
  ) {
    if (count > 500) throw new Error('the model does not come to rest');
    if (at > harness.clock.now()) harness.clock.set(at);
    await deliver(stage, harness.queues.takeAt(0) as Queued);
  }
}

/** Delivers due messages and their immediate follow-ups. */
export async function dueNow(stage: ModelState): Promise<void> {
  const { harness } = stage;
  const now = harness.clock.now() + 500;
  await until(stage, async () => (harness.queues.nextAt() ?? 0) > now);
}

/** Pushes one of the setting's commits to the default branch. */
export async function push({ harness, setting }: ModelState, start: string, commit = start): Promise<string> {
  harness.code.commit(commitOf(commit), planPath, planOf(setting.commits[commit] ?? []));
  harness.code.commit(commitOf(commit), policyPath, policyOf(setting, rulesOf(setting, commit)));
  harness.code.authors.set(commitOf(commit), ['mona']);
  harness.code.tips.set('main', commitOf(commit));
  const run = {
    intent: 'follow',
    commit,
    start,
    environment: 'production',
    scope: 'main',
    branch: 'main',
    triggeredBy: 'mona',
    options: { busy: 'wait' },
  };
  return harness.command(run as Parameters<Harness['command']>[0]);
}

function policyOf({ windows, people, required, recheck }: Setting, rules: object): string {
  const approvers = people.map((github) => ({ github, aws: principalOf(github) }));
  const more = {
    ...(required === 1 ? {} : { required }),
    ...(recheck ? { recheck } : {}),
    ...(windows && { windows: modelWindows }),
  };
  return JSON.stringify({ version: 1, environments: { production: { approvers, ...more, ...rules } } });
}
