/** Finds the parts of a commit's CI that are still running. Lockkeeper's own jobs must not count, or they would wait for each other. */

import type { CiJob, OpenSuite, ReportedCheck } from '../../ports/code-host.ts';
import { ownName } from '../schema/wait-for.ts';
import { isPartOf } from './job-names.ts';

/** A check suite or pipeline that may report more results. */
export interface RunningSuite {
  readonly id: string;
  /** Its unfinished jobs that are not ours. Empty before its first job, and between two. */
  readonly jobs: readonly ReportedCheck[];
  /** All of them wait for a person, a timer or another job. */
  readonly idle: boolean;
}

/** What tells Lockkeeper's jobs from the others. */
export interface OwnJobs {
  /** The jobs that wait for this commit's checks, including the one that asks. */
  readonly waiting: readonly CiJob[];
  readonly environments: readonly string[];
}

/** How long a host may take to create a workflow's first job, or the job that needs a finished one, ms. */
const nextJobMs = 20_000;

/** The ids that `init --ci github` writes start with one of these, and go on with the environment. */
const generatedVerbs = 'preview plan apply approve soak verify rollback run approve-run drift clean-up'.split(' ');

/** @param now epoch ms. */
export function runningSuites(
  reported: readonly ReportedCheck[],
  open: readonly OpenSuite[],
  own: OwnJobs,
  now: number,
): RunningSuite[] {
  const isOurs = ownChecks(reported, own);
  const isRecent = (time: number | undefined): boolean => time !== undefined && now - time < nextJobMs;
  const bySuite = Map.groupBy(reported, ({ suite }) => suite);
  return [...new Set([...open.map(({ id }) => id), ...bySuite.keys()])].flatMap((id): RunningSuite[] => {
    if (id === undefined) return [];
    const all = bySuite.get(id) ?? [];
    const others = all.filter((result) => !isOurs(result));
    const jobs = others.filter(({ state }) => state === 'pending');
    if (jobs.some(({ idle }) => !idle)) return [{ id, jobs: jobs.filter(({ idle }) => !idle), idle: false }];
    const suite = open.find((candidate) => candidate.id === id);
    const hasOurRun = all.some(({ run }) => own.waiting.some((job) => job.run === run));
    // A job that is ours or idle keeps its suite open, so the status then says nothing about the jobs to come.
    const isExplained = hasOurRun || all.some(({ state }) => state === 'pending' || state === 'own-job');
    const goesOn = isExplained
      ? others.some(({ state, endedAt }) => state !== 'skipped' && isRecent(endedAt))
      : suite?.emptySince === undefined || isRecent(suite.emptySince);
    if (suite && goesOn) return [{ id, jobs: [], idle: false }];
    return jobs.length > 0 && !hasOurRun ? [{ id, jobs, idle: true }] : [];
  });
}

export function ownChecks(reported: readonly ReportedCheck[], own: OwnJobs): (check: ReportedCheck) => boolean {
  const ids = own.environments.flatMap((name) => generatedVerbs.map((verb) => `${verb}-${name.replaceAll('.', '_')}-`));
  const isGenerated = ({ name }: ReportedCheck): boolean => ids.some((id) => `${name}-`.startsWith(id));
  const generatedSuites = new Set(reported.filter(isGenerated).map(({ suite }) => suite));
  const isKnown = (check: ReportedCheck): boolean =>
    check.state === 'own-job' ||
    ownName.test(check.name) ||
    isGenerated(check) ||
    // Other workflows often have a job of this name too.
    (check.name === 'preview' && generatedSuites.has(check.suite)) ||
    own.waiting.some((job) => isCheckOf(job, check));
  const renamed = new Set(own.waiting.flatMap(({ run }) => renamedJobs(reported, own.waiting, run, isKnown)));
  return (check) => isKnown(check) || renamed.has(check.name);
}

/** In a called workflow, the check is `<caller> / <job>`. */
const isCheckOf = (job: CiJob, { name, run }: ReportedCheck): boolean =>
  (run === job.run ? name.split(' / ') : [name]).some((part) => part === job.name || isPartOf(part, job.name));

/** A job learns its id from GitHub, but not its check's name. If no more jobs are running than wait for Lockkeeper, they are the waiting ones. */
function renamedJobs(
  reported: readonly ReportedCheck[],
  waiting: readonly CiJob[],
  run: string,
  isKnown: (check: ReportedCheck) => boolean,
): string[] {
  const busy = reported.filter(
    (result) => result.run === run && !result.idle && ['pending', 'own-job'].includes(result.state),
  );
  const unseen = waiting.filter((job) => job.run === run && !busy.some((result) => isCheckOf(job, result)));
  const unknown = busy.filter((result) => !isKnown(result));
  // A job that is known by its `name` accounts for one that waits.
  const named = busy.filter((result) => isKnown(result) && !waiting.some((job) => isCheckOf(job, result)));
  return unknown.length + named.length <= unseen.length ? unknown.map(({ name }) => name) : [];
}
