import { UnreadableError } from '../../../json/input-bytes.ts';
import { rootType } from './change.ts';
import { type PulumiMessage, type PulumiStep, parsePulumiEvent, type Summary } from './event.ts';
import { deleteOps, foldSteps } from './fold.ts';
import { createJsonSplitter } from './json-splitter.ts';
import { matchesPlanned } from './state.ts';

/** The parsed output of an update or destroy so far. */
export interface UpdateOutput {
  /** Successful write steps, in order. Excludes reads, refreshes and preview steps. */
  readonly done: readonly PulumiStep[];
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
  const open = new Set<string>();
  const messages: PulumiMessage[] = [];
  let [summary, wrote, unread]: [Summary | undefined, boolean, boolean] = [undefined, false, false];
  const values = createJsonSplitter((value) => {
    const event = parsePulumiEvent(value);
    if (event === undefined) return;
    if (event.kind === 'message') addMessage(event.message);
    else if (event.kind === 'document') event.messages.forEach(addMessage);
    else if (event.planning) return;
    else if (event.kind === 'begun') {
      open.add(keyOf(event.step));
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
    } else if (event.kind === 'failed') onStep?.(event, 'failed');
    else if (event.kind === 'summary') summary = event.summary;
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
    return { done, wrote: wrote || incomplete, messages, summary, unread: incomplete };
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

/** Returns the addresses where an update deviated from its preview. Unknown values match anything, and steps that never ran are ignored. */
export function findDeviations(planned: readonly PulumiStep[], done: readonly PulumiStep[]): string[] {
  const expected = new Map(foldSteps(planned).map((change) => [change.address, change]));
  return foldSteps(done)
    .filter(
      ({ step, actions }) => step.type !== rootType && actions.some((action) => action !== 'none' && action !== 'read'),
    )
    .filter(({ address, actions, step }) => {
      const change = expected.get(address);
      return (
        change === undefined ||
        change.actions.join() !== actions.join() ||
        !matchesPlanned(change.step.now?.inputs, step.now?.inputs)
      );
    })
    .map(({ address }) => address);
}

/** The new resources whose type and id a later step deleted. Some providers give every resource the same id, so they may still exist. */
export function createdThenDeleted(done: readonly PulumiStep[]): string[] {
  const created = new Map<string, string>();
  return done.flatMap(({ op, urn, type, old, now }) => {
    if (now?.id && ['create', 'create-replacement'].includes(op)) created.set(`${type} ${now.id}`, urn);
    return deleteOps.has(op) && !old?.retained ? (created.get(`${type} ${old?.id}`) ?? []) : [];
  });
}
