import { UnreadableError } from '../../drift/readers/unreadable.ts';
import { eventOf, type PulumiStep, type Said, type Summary } from './event.ts';
import { readValues } from './values.ts';

/** The parsed output of an update or destroy so far. */
export interface UpdateOutput {
  /** Successful write steps, in order. Excludes reads, refreshes and preview steps. */
  readonly done: readonly PulumiStep[];
  /** URNs of steps that failed or never finished. */
  readonly failed: ReadonlySet<string>;
  /** Whether any write may have started. */
  readonly wrote: boolean;
  readonly said: readonly Said[];
  readonly summary: Summary | undefined;
  /** Part of the output could not be parsed, so the state must be checked for changes. */
  readonly unread: boolean;
}

/** Parses `pulumi up --json` or `pulumi destroy --json` line by line, so that long output never aborts an update. */
export interface ReadUpdate {
  take(line: string): void;
  sofar(): UpdateOutput;
}

const looks: ReadonlySet<string> = new Set(['same', 'read', 'read-replacement', 'refresh']);

/** Further errors and warnings appear only in the tool output. */
const mostSaid = 1000;

export function readUpdate(say: (said: Said) => void): ReadUpdate {
  const done: PulumiStep[] = [];
  const refreshed: PulumiStep[] = [];
  const open = new Map<string, PulumiStep>();
  const failed = new Set<string>();
  const said: Said[] = [];
  let [summary, wrote, unread]: [Summary | undefined, boolean, boolean] = [undefined, false, false];
  const values = readValues((value) => {
    const event = eventOf(value);
    if (event === undefined) return;
    if (event.kind === 'said') hear(event.said);
    else if (event.kind === 'document') event.said.forEach(hear);
    else if (event.planning) return;
    else if (event.kind === 'begun') {
      open.set(keyOf(event.step), event.step);
      wrote ||= !looks.has(event.step.op);
    } else if (event.kind === 'ended') {
      if (open.has(`refresh ${event.step.urn}`) && !open.has(keyOf(event.step))) {
        open.delete(`refresh ${event.step.urn}`);
        refreshed.push(event.step);
      } else {
        open.delete(keyOf(event.step));
        if (!looks.has(event.step.op)) done.push(event.step);
      }
    } else if (event.kind === 'failed') failed.add(event.urn);
    else if (event.kind === 'summary') summary = event.summary;
  });

  function hear(one: Said): void {
    say(one);
    if (one.severity !== 'info' && said.length < mostSaid) said.push(one);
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

  function sofar(): UpdateOutput {
    const hidden = unread || (summary !== undefined && countsMore(summary, [...done, ...refreshed]));
    const begun = [...open.values()].filter(({ op }) => !looks.has(op)).map(({ urn }) => urn);
    return { done, failed: new Set([...failed, ...begun]), wrote: wrote || hidden, said, summary, unread: hidden };
  }

  return { take, sofar };
}

/** Whether the summary counts changes that no event identified. The summary may or may not include refresh results. */
function countsMore({ counts }: Summary, ended: readonly PulumiStep[]): boolean {
  const told = (op: string): number => ended.filter((step) => step.op === op).length;
  const toldOf = (op: string): number => (op === 'replace' ? Math.max(told(op), told('create-replacement'), told('import-replacement')) : told(op));
  return [...counts].some(([op, count]) => !looks.has(op) && count > toldOf(op));
}

const keyOf = ({ op, urn }: PulumiStep): string => `${op} ${urn}`;
