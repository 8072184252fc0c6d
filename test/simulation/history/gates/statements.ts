/** Compares what results and `status` say of requests, stopped runs and applied changes with what has happened. */
import type { EnvironmentStatus } from '../../../../shared/model/run/status/environment-status.ts';
import { stillNeeded } from '../../../../shared/model/run/status/possible-approvers.ts';
import type { Actor, Result } from '../hosts/host.ts';
import { isApprover, type Person } from '../model/people.ts';
import { Violation } from '../oracle.ts';

export interface StatementOracle {
  wrote(actor: Actor | undefined): void;
  /** @throws Violation */
  reported(result: Result): void;
  /** Call it while Lockkeeper has no work left. @throws Violation */
  check(status: EnvironmentStatus): void;
}

const untrue = (what: string): never => {
  throw new Violation('status-false', what);
};

export function createStatementOracle(count: (what: string) => void): StatementOracle {
  const writers = new Set<string>();
  const latest = new Map<string, Result['report']>();

  function checkApprovers({ actor, commit, report }: Result): void {
    const request = report.approvalRequest;
    if (report.status !== 'awaiting' || !request || actor.scope !== 'main') return;
    // Under a hold, the author's approval also counts for the held change of another.
    const isOwnWork =
      actor.purpose === 'release' && !request.heldBy && !request.allowSelf && request.unreleased?.commits.length === 1;
    for (const name of stillNeeded(request).flatMap(({ approvers = [] }) => approvers)) {
      count('named approver');
      if (!isApprover(name as Person, actor.environment)) untrue(`a request names ${name}, who is no approver`);
      if (isOwnWork && name === (commit?.by ?? 'kim')) untrue(`a request names ${name}, who wrote its commit`);
    }
  }

  function check({ next }: EnvironmentStatus): void {
    for (const { run = '', digest, label, waits } of next) {
      const report = latest.get(run);
      if (!report) continue;
      if (digest !== undefined && report.approvalRequest?.digest !== digest)
        untrue(`status lists request ${digest.slice(0, 12)}, which run ${run} has not made last`);
      if (label !== 'Stopped' || !['rejected', 'expired', 'cancelled'].includes(report.status)) continue;
      count(`status says why ${report.status}`);
      const own = waits.find(({ reason }) => reason === report.status);
      if (!own) untrue(`status does not say that run ${run} was ${report.status}`);
    }
  }

  return {
    check,
    wrote: (actor) => void writers.add(actor?.run ?? ''),
    reported(result) {
      const { report } = result;
      latest.set(report.run, report);
      checkApprovers(result);
      if (report.stays?.length && !writers.has(report.run))
        untrue(`run ${report.run} has written nothing, but lists ${report.stays.join(', ')} as already applied`);
      const [named, author] = [report.commits?.[report.commit], result.commit?.by ?? 'kim'];
      if (named) count('named release');
      // A checkout's commits all have the git author Kim.
      if (named && named.author !== author && named.author !== 'Kim')
        untrue(`run ${report.run} credits ${named.author} with a commit by ${author}`);
    },
  };
}
