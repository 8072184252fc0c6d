import { UnreadableError } from '../../../json/unreadable.ts';
import { type PulumiMessage, type PulumiStep, parsePulumiEvent, type Summary } from './event.ts';
import { createJsonSplitter } from './json-splitter.ts';

/** The parsed output of an update or destroy so far. */
export interface UpdateOutput {
  /** Successful write steps, in order. Excludes reads, refreshes and preview steps. */
  readonly done: readonly PulumiStep[];
  /** URNs of steps that failed or never finished. */
  readonly failed: ReadonlySet<string>;
  /** Whether any write may have started. */
  readonly wrote: boolean;
  readonly messages: readonly PulumiMessage[];
  readonly summary: Summary | undefined;
  /** Part of the output could not be parsed, so the state must be checked for changes. */
  readonly unread: boolean;
}

/** Parses `pulumi up --json` or `pulumi destroy --json` line by line, so that long output never aborts an update. */
export interface UpdateReader {
  take(line: string): void;
  snapshot(): UpdateOutput;
}

const readOnlyOps: ReadonlySet<string> = new Set(['same', 'read', 'read-replacement', 'refresh']);

/** Further errors and warnings appear only in the tool output. */
const maxMessages = 1000;

/** Told when a step that writes has begun, ended or failed. */
export type OnStep = (
  step: Pick<PulumiStep, 'urn'> & { readonly op?: string },
  event: 'begun' | 'done' | 'failed',
) => void;

export function createUpdateReader(onMessage: (message: PulumiMessage) => void, onStep?: OnStep): UpdateReader {
  const done: PulumiStep[] = [];
  const refreshed: PulumiStep[] = [];
  const open = new Map<string, PulumiStep>();
  const failed = new Set<string>();
  const messages: PulumiMessage[] = [];
  let [summary, wrote, unread]: [Summary | undefined, boolean, boolean] = [undefined, false, false];
  const values = createJsonSplitter((value) => {
    const event = parsePulumiEvent(value);
    if (event === undefined) return;
    if (event.kind === 'message') addMessage(event.message);
    else if (event.kind === 'document') event.messages.forEach(addMessage);
    else if (event.planning) return;
    else if (event.kind === 'begun') {
      open.set(keyOf(event.step), event.step);
      wrote ||= !readOnlyOps.has(event.step.op);
      if (!readOnlyOps.has(event.step.op)) onStep?.(event.step, 'begun');
    } else if (event.kind === 'ended') {
      if (open.has(`refresh ${event.step.urn}`) && !open.has(keyOf(event.step))) {
        open.delete(`refresh ${event.step.urn}`);
        refreshed.push(event.step);
      } else {
        open.delete(keyOf(event.step));
        if (readOnlyOps.has(event.step.op)) return;
        done.push(event.step);
        onStep?.(event.step, 'done');
      }
    } else if (event.kind === 'failed') {
      failed.add(event.urn);
      onStep?.(event, 'failed');
    } else if (event.kind === 'summary') summary = event.summary;
  });

  function addMessage(received: PulumiMessage): void {
    onMessage(received);
    if (received.severity !== 'info' && messages.length < maxMessages) messages.push(received);
  }

  function take(line: string): void {
    if (unread) return;
    try {
      values.take(line);
    } catch (thrown) {
      if (!(thrown instanceof UnreadableError)) throw thrown;
      unread = true;
    }
  }

  function snapshot(): UpdateOutput {
    const incomplete = unread || (summary !== undefined && countsMore(summary, [...done, ...refreshed]));
    const begun = [...open.values()].filter(({ op }) => !readOnlyOps.has(op)).map(({ urn }) => urn);
    return {
      done,
      failed: new Set([...failed, ...begun]),
      wrote: wrote || incomplete,
      messages,
      summary,
      unread: incomplete,
    };
  }

  return { take, snapshot };
}

/** Whether the summary counts changes that no event identified. The summary may or may not include refresh results. */
function countsMore({ counts }: Summary, ended: readonly PulumiStep[]): boolean {
  const countSteps = (op: string): number => ended.filter((step) => step.op === op).length;
  const reportedCount = (op: string): number =>
    op === 'replace'
      ? Math.max(countSteps(op), countSteps('create-replacement'), countSteps('import-replacement'))
      : countSteps(op);
  return [...counts].some(([op, count]) => !readOnlyOps.has(op) && count > reportedCount(op));
}

const keyOf = ({ op, urn }: PulumiStep): string => `${op} ${urn}`;
