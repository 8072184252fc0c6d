/** What Lockkeeper has shown to the people of a history, and what they can therefore act on. */
import type { EnvironmentStatus } from '../../../../shared/model/run/status/environment-status.ts';
import { pullRequestOf } from '../gates/changes.ts';
import type { Result } from '../hosts/host.ts';
import { type Branch, branchOf } from '../model/repository.ts';

export interface Inbox {
  /** The latest result of each plan in each scope, oldest first. */
  readonly latest: ReadonlyMap<string, Result>;
  /** The latest result of each that says that a former plan still has resources. */
  readonly leftBehind: ReadonlyMap<string, Result>;
  /** By run: those that wait, and those among them that still need a decision. */
  readonly waiting: ReadonlyMap<string, Result>;
  readonly requests: Map<string, Result>;
  /** The latest result of each run of the default branch, oldest first. */
  readonly releases: ReadonlyMap<string, Result>;
  /** The latest merge preview that can be approved, of each of the pull request's plans. */
  previewsOf(branch: Branch): Result[];
  add(result: Result): void;
  /** A hold can make a run ask for approval after its result was shown. */
  read(statuses: readonly EnvironmentStatus[]): void;
}

export const branchOfResult = ({ actor }: Result): Branch => branchOf(actor.repository, actor.scope) as Branch;

/** A run that only waits for its window must get through without another approval. */
const needsDecision = ({ status, ruling, approvalRequest }: Result['report']): boolean =>
  status === 'awaiting' &&
  ruling?.verdict !== 'allow' &&
  !approvalRequest?.notes?.some((note) => note.includes('approved the same changes'));

function renew(map: Map<string, Result>, key: string, result: Result): void {
  map.delete(key);
  map.set(key, result);
}

export function createInbox(): Inbox {
  const byKey = (): Map<string, Result> => new Map();
  const [latest, leftBehind, releases, previews] = [byKey(), byKey(), byKey(), byKey()];
  const [waiting, requests] = [byKey(), byKey()];
  return {
    latest,
    leftBehind,
    waiting,
    requests,
    releases,
    previewsOf: ({ pullRequest }) => [...previews.values()].filter((one) => pullRequestOf(one) === pullRequest),
    add(result) {
      const { actor, report } = result;
      const { run, repository, environment, scope, plan } = actor;
      if (pullRequestOf(result) !== undefined) previews.set(`${pullRequestOf(result)} ${plan}`, result);
      if (report.status === 'awaiting') waiting.set(run, result);
      else waiting.delete(run);
      if (needsDecision(report)) requests.set(run, result);
      else requests.delete(run);
      if (report.status === 'superseded') return void releases.delete(run);
      const where = `${repository.name} ${environment} ${scope} ${plan}`;
      renew(latest, where, result);
      if (report.warnings.some(({ code }) => code === 'PLAN_LEFT_BEHIND')) leftBehind.set(where, result);
      if (scope === 'main' && actor.does !== 'read') renew(releases, run, result);
    },
    read(statuses) {
      for (const { run = '', waits } of statuses.flatMap(({ next }) => next)) {
        const result = waiting.get(run);
        if (result && waits.some(({ reason }) => reason === 'approval')) requests.set(run, result);
      }
    },
  };
}
