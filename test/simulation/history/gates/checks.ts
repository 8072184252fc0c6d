/** Judges `wait_for`: no run starts to write a commit unless CI's latest report on it is a success. */
import type { PurposeName } from '../../../../shared/model/run/purpose/purpose.ts';
import type { Actor } from '../hosts/host.ts';
import type { CiReport } from '../model/move.ts';
import type { Commit, Repository } from '../model/repository.ts';
import { Violation } from '../oracle.ts';

/** The applies that release no new commit. */
const exempt: ReadonlySet<PurposeName | undefined> = new Set(['dashboard-repair', 'verification'] as const);

export interface ChecksOracle {
  reported(report: CiReport): void;
  /** @throws Violation */
  worked(actor: Actor | undefined, hasWritten: boolean): void;
  /** The successes with which CI catches up on its unfinished commits, or also on the failed ones. */
  remaining(which: 'unfinished' | 'all'): CiReport[];
}

export function createChecksOracle(repository: Repository, seen: Record<string, number>): ChecksOracle {
  const latest = new Map<Commit | undefined, CiReport['ci']>();
  const failedOnce = new Set<Commit | undefined>();
  const started = new Set<string>();
  return {
    reported({ ci, commit }) {
      latest.set(commit, ci);
      if (ci === 'failure') failedOnce.add(commit);
    },
    worked(actor, hasWritten) {
      if (!repository.gated || actor?.does !== 'apply' || exempt.has(actor.purpose)) return;
      if (started.has(actor.run) || !(actor.writing || hasWritten)) return;
      started.add(actor.run);
      const state = latest.get(actor.commit) ?? 'missing';
      if (state !== 'success')
        throw new Violation(
          'unchecked',
          `the ${actor.purpose} in ${actor.environment} began to write a commit whose check is ${state}`,
        );
      const how = failedOnce.has(actor.commit) ? 'written after a re-run' : 'written after its check';
      seen[how] = (seen[how] ?? 0) + 1;
    },
    remaining: (which) =>
      [...new Set([...repository.tips, ...repository.branches.map(({ tip }) => tip)])]
        .filter((commit) => latest.get(commit) !== 'success' && (which === 'all' || latest.get(commit) !== 'failure'))
        .map((commit) => ({ ci: 'success', commit })),
  };
}
