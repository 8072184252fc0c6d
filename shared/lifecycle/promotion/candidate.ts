/** The life of a candidate, as changes to its stage (P14). */

import { sha256 } from '../../json/sha256.ts';
import { ledgerVersions } from '../../model/approval/plan-document.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { Candidate, Evidence, Stop } from '../../model/promotion/promotion.ts';
import type { Stage } from '../../store/promotion/stage.ts';

/** Enough for a user to apply a recent commit by hand. Releases need only the newest. */
const maxSoaked = 20;

/** Changes whenever anything but the `verify` lines and orphans is written, even by a run that crashed. */
export const ledgerDigest = (
  ledger: readonly LedgerLine[],
  { lines, orphans = [] }: Pick<Candidate, 'lines' | 'orphans'>,
): string =>
  sha256(JSON.stringify(ledgerVersions(ledger).filter(({ line }) => !lines.includes(line) && !orphans.includes(line))));

const withNews = (stage: Stage, candidate: Candidate): Partial<Stage> => ({
  candidate,
  news: [...(stage.news ?? []), candidate],
});

const withoutCommit = ({ soaked }: Stage, { commit }: Candidate): Evidence[] =>
  soaked.filter((one) => one.commit !== commit);

/** Starts the soak at `now`. Without a soak time, a verified commit is through at once. */
export function beginSoak(stage: Stage, applied: Omit<Candidate, 'state' | 'since'>, now: string): Partial<Stage> {
  const { stop: _stop, verifier: _verifier, ...rest } = applied;
  const candidate: Candidate = { ...rest, state: 'soaking', since: now };
  const isVerified = candidate.lines.length === 0 || candidate.checks.length > 0;
  return candidate.soakMs === 0 && isVerified ? completeSoak(stage, candidate, now) : withNews(stage, candidate);
}

export function completeSoak(stage: Stage, candidate: Candidate, soakedAt: string): Partial<Stage> {
  const { environment, commit, planHash, run, receipt, since, soakMs, verify, checks, concerns } = candidate;
  const evidence = { environment, commit, planHash, run, receipt, since, soakedAt, soakMs, verify, checks };
  return {
    ...withNews(stage, { ...candidate, state: 'soaked' }),
    soaked: [...withoutCommit(stage, candidate), { ...evidence, ...(concerns && { concerns }) }].slice(-maxSoaked),
  };
}

/** Also withdraws what an earlier soak proved about the commit. */
export const stopCandidate = (stage: Stage, candidate: Candidate, stop: Stop): Partial<Stage> => ({
  ...withNews(stage, { ...candidate, state: 'stopped', stop }),
  soaked: withoutCommit(stage, candidate),
});
