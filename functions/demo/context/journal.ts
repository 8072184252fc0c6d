import { appendFileSync, readFileSync } from 'node:fs';

export interface Invocation {
  readonly id: string;
  readonly entry: string;
  readonly pid: number;
  readonly bodies: readonly string[];
  /** The invocation ended or its process died. */
  readonly over: boolean;
  /** The message was returned to the queue. */
  readonly requeued: boolean;
}

/** The start or end of an invocation. */
type Entry =
  | ({ readonly at: 'begin' } & Omit<Invocation, 'over' | 'requeued'>)
  | ({ readonly at: 'end' } & Pick<Invocation, 'id' | 'requeued'>);

/** An append-only file that records invocations from all processes. */
export interface Journal {
  readonly file: string;
  invocations(): Invocation[];
}

export function openJournal(file: string): Journal {
  appendFileSync(file, '');
  return { file, invocations: () => read(file) };
}

function read(file: string): Invocation[] {
  const entries = readFileSync(file, 'utf8')
    .split('\n')
    .slice(0, -1) // empty, or a line that another process is still writing
    .map((line) => JSON.parse(line) as Entry);
  const ends = new Map(entries.flatMap((entry) => (entry.at === 'end' ? [[entry.id, entry]] : [])));
  return entries.flatMap((entry) => {
    if (entry.at === 'end') return [];
    const end = ends.get(entry.id);
    return [{ ...entry, over: end !== undefined || !isAlive(entry.pid), requeued: end?.requeued ?? false }];
  });
}

export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

type Handler = (event: never, context: never, ...rest: never[]) => unknown;

/** Wraps a handler to record its invocations. */
export function journaled(file: string, entry: string, handler: Handler): Handler {
  return async (event: never, context: never) => {
    const id = (context as { awsRequestId: string }).awsRequestId;
    const records = (event as { Records?: { body: string }[] }).Records ?? [];
    note(file, { at: 'begin', id, entry, pid: process.pid, bodies: records.map((record) => record.body) });
    let requeued = true;
    try {
      const answer = await handler(event, context);
      requeued = ((answer as { batchItemFailures?: unknown[] } | undefined)?.batchItemFailures ?? []).length > 0;
      return answer;
    } finally {
      note(file, { at: 'end', id, requeued });
    }
  };
}

const note = (file: string, entry: Entry): void => appendFileSync(file, `${JSON.stringify(entry)}\n`);
