/** One memory gate for all job processes of this command. A job that waits has no record and no process yet. */
import { randomBytes } from 'node:crypto';
import { usageError } from '../../../../../shared/errors/error.ts';
import { memoryVariable } from '../../../../../shared/iac/jobs/job-environment.ts';
import { createToolToken, parseToolToken } from '../../../../../shared/iac/jobs/tool-token.ts';
import { formatMemory, memorySizeRule, parseMemory } from '../../../../../shared/input/memory-size.ts';
import type { JobLine, ToolRunner } from '../../../../../shared/ports/tool-runner.ts';
import { quoted } from '../../../../../shared/text/quoted.ts';
import { createMemoryGate, type GateOptions, type JobEvent, sampleMs } from '../../../../tool-job/memory/gate.ts';
import type { Context } from '../../../model/context.ts';

export interface JobMemory extends Required<Pick<ToolRunner, 'reserveMemory'>> {
  note(token: string, event: JobEvent): void;
  /** Resolves once the peaks of the jobs that have ended are stored. */
  close(): Promise<void>;
}

/** The budget of a command without `--memory`, in bytes. @throws LockkeeperError USAGE */
export function memoryIn(environment: Context['environment']): number | undefined {
  const text = environment[memoryVariable];
  const bytes = text ? parseMemory(text) : undefined;
  if (text && bytes === undefined) throw usageError(`${memoryVariable} is ${quoted(text)}.`, memorySizeRule);
  return bytes;
}

/** A waiting line is woken twice: the first wake has no effect while the worker that was refused memory still holds the line. */
const secondWakeMs = 2000;

const idOf = ({ run, order }: JobLine): string => JSON.stringify({ run, order });

/** @param wake queues the line of a job's token. */
export function openJobMemory(options: GateOptions, wake: (token: string) => void): JobMemory {
  const gate = createMemoryGate(options);
  const { budget } = options;
  const reason = `too little memory is free${budget === undefined ? '' : ` within ${formatMemory(budget)}`}`;
  let isOpen = true;
  let noted: Promise<unknown> = Promise.resolve();

  async function review(): Promise<void> {
    for (const id of await gate.review()) {
      const { run, order }: JobLine = JSON.parse(id);
      const token = createToolToken(run, order, () => randomBytes(12));
      wake(token);
      setTimeout(() => isOpen && wake(token), secondWakeMs).unref();
    }
  }

  const timer = setInterval(review, sampleMs).unref();
  return {
    reserveMemory: async (line, need) => ((await gate.admit(idOf(line), need)) ? undefined : reason),
    note(token, event) {
      const line = parseToolToken(token);
      if (line) noted = Promise.all([noted, gate.note(idOf(line), event)]);
      if (event.is === 'ended') void review();
    },
    async close() {
      isOpen = false;
      clearInterval(timer);
      await noted;
    },
  };
}
