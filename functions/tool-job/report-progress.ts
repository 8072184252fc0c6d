import { firstReportMs, type JobProgress, reportPauseMs } from '../../shared/model/iac/job-progress.ts';

export interface ProgressReports {
  readonly read: () => JobProgress;
  readonly send: (progress: JobProgress) => Promise<void>;
  /** Replaces every pause, in tests. */
  readonly everyMs?: number | undefined;
}

const nothing = JSON.stringify({ output: { text: '', isCut: false } } satisfies JobProgress);

/**
 * Sends the job's progress whenever it has changed, one report at a time and less often as the job gets older. The job never waits for a
 * report, and a failed one is repeated after the next pause. Returns the function that ends the reports.
 */
export function reportProgress({ read, send, everyMs }: ProgressReports): () => void {
  let [ageMs, sent, hasEnded] = [0, nothing, false];
  let timer: NodeJS.Timeout;
  function pause(ms: number): void {
    ageMs += ms;
    timer = setTimeout(async () => {
      await report().catch(() => undefined);
      if (!hasEnded) pause(everyMs ?? reportPauseMs(ageMs));
    }, ms);
  }
  async function report(): Promise<void> {
    const progress = read();
    const text = JSON.stringify(progress);
    if (text === sent) return;
    await send(progress);
    sent = text;
  }
  pause(everyMs ?? firstReportMs);
  return () => {
    hasEnded = true;
    clearTimeout(timer);
  };
}
