import type { Step } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { ToolJobDetails } from '../../ports/tool-runner.ts';
import type { ToolJobPorts, ToolJobResult } from './stop-job.ts';
import { isBuildToken } from './tool-token.ts';
import { readHello } from './worker-mailbox.ts';

/** Time allowed for job startup and result reporting in addition to the tool's time limit, ms. */
export const jobMargin = 5 * 60_000;
/** The part of that margin in which an interrupted tool saves its state and the job reports, ms. */
const shutdownMargin = 3 * 60_000;

/** The runner refused to start a job. `permanent`: waiting would not help. */
export interface StartRefusal {
  readonly message: string;
  readonly next?: readonly Step[] | undefined;
  readonly permanent: boolean;
}

/** What the runner adds to a job's failure. */
export interface RunnerReport {
  readonly summary?: string;
  /** What to do about a refusal to start the job. */
  readonly next?: readonly Step[] | undefined;
  /** The runner's time-out, ms, when it left the tool less time than the policy allows. */
  readonly cappedAtMs?: number;
  /** The lifetime of the role's credentials set the time limit. */
  readonly roleLimited?: boolean;
}

/** @throws the error itself unless it is a refusal by `ToolRunner.start`. */
export function startRefusal(error: unknown): StartRefusal {
  if (!(error instanceof LockkeeperError) || (error.code !== 'PROVIDER_AGAIN' && error.code !== 'TOOL_FAILED'))
    throw error;
  return {
    message: error.problem.message,
    ...definedFields({ next: error.problem.next }),
    permanent: error.code === 'TOOL_FAILED',
  };
}

const capOf = ({ timeout }: ToolJobDetails, timeLimitMs: number): ToolJobDetails['timeout'] =>
  timeout && timeout.ms < timeLimitMs + jobMargin ? timeout : undefined;

/** How long the tool may run, ms. Under a shortened time-out it is interrupted early enough to save its state before the runner kills it. */
export function toolTimeLimit(details: ToolJobDetails, timeLimitMs: number, now: number): number {
  const cap = capOf(details, timeLimitMs);
  // A shared build may have used part of its time-out on other jobs.
  const end = cap ?? (isBuildToken(details.token) ? details.timeout : undefined);
  return end ? Math.max(1, Math.min(timeLimitMs, end.ms - jobMargin, end.at - now - shutdownMargin)) : timeLimitMs;
}

const sharingAdvice =
  'Several stacks can run in it at once. If it ran out of memory, raise `stacks.size` or set `stacks.share_builds: false` in the policy.';

/** Asks the runner about a job that gave no result or timed out. Other results need no explanation. */
export async function runnerReport(
  ports: ToolJobPorts,
  record: ToolRecord,
  ended: ToolJobResult,
  timeLimitMs: number,
): Promise<RunnerReport> {
  if ('outcome' in ended && (ended.outcome.did !== 'failed' || ended.outcome.cause !== 'timed-out')) return {};
  const hello = await readHello(ports, record);
  const job = (typeof hello === 'object' && hello.job) || record.job;
  if (job === undefined) return {};
  const details = await ports.tools.inspect(job);
  const cap = capOf(details, timeLimitMs);
  const advice = isBuildToken(details.token) && details.state === 'failed' ? [sharingAdvice] : [];
  // A job that stopped its tool and reported that has itself succeeded, which says nothing about the tool.
  const status = 'outcome' in ended ? [] : (details.summary ?? []);
  const summary = [status, advice].flat().join(' ');
  return { ...(summary ? { summary } : {}), ...(cap ? { cappedAtMs: cap.ms } : {}) };
}
