import type { StackAction, ToolFailureCause } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { LiveLog, ToolLog } from '../../diagnostics/tool-log.ts';
import type { ToolExit } from '../../process/run-tool.ts';
import { endedEarly } from '../../stack/ended-early.ts';
import { diagnosticText, isStale, parseLockHolder, summarizeDiagnostics } from './diagnostics.ts';
import { diagnosticsInText, parseEvent, type ToolDiagnostic, type ToolEvent } from './events.ts';

/** The result of a command that emits JSON events. */
export interface StreamResult {
  readonly end: ToolExit;
  readonly diagnostics: readonly ToolDiagnostic[];
  /** Completed actions by resource address. */
  readonly finished: ReadonlyMap<string, readonly StackAction[]>;
  /** The command printed progress only. Any other text may hold a secret that only `show` marks. */
  readonly isQuiet: boolean;
  /** A plan reported a change or drift. */
  readonly hasChanges: boolean;
  /** An apply has started on a resource. */
  readonly hasBegun: boolean;
}

const maxDiagnostics = 1000;

/** Runs a command and processes its events as they arrive, to bound memory use. @param command such as `plan`. */
export async function collectEvents(
  run: (take: (line: string) => void) => Promise<ToolExit>,
  log: ToolLog,
  command?: string,
): Promise<StreamResult> {
  const diagnostics: ToolDiagnostic[] = [];
  const finished = new Map<string, StackAction[]>();
  let [isQuiet, hasChanges, hasBegun] = [true, false, false];
  const provisioners = collectProvisionerOutput(log);
  const end = await run((line) => {
    const event = parseEvent(line);
    showEvent(log.live, event, command);
    if (event?.event === 'progress') {
      hasChanges ||= event.changes;
      return log.append(event.message);
    }
    isQuiet &&= event !== undefined && 'action' in event;
    if (event === undefined) return log.append(line);
    if (event.event === 'message') return log.append(event.message);
    if (event.event === 'printed') return provisioners.take(event.address, event.line);
    if (event.event === 'diagnostic') {
      log.append(diagnosticText(event.diagnostic));
      if (diagnostics.length < maxDiagnostics) diagnostics.push(event.diagnostic);
      return;
    }
    hasBegun = true;
    provisioners.flush(event.address);
    if (event.event === 'provisioned') return log.append(event.message);
    log.append(`${event.address}: ${event.action} ${event.event}`);
    if (event.event === 'done') finished.set(event.address, [...(finished.get(event.address) ?? []), event.action]);
  });
  provisioners.flush();
  if (end.end === 'exited') log.append(end.stderr);
  return {
    end,
    diagnostics,
    finished,
    hasChanges,
    hasBegun,
    isQuiet: isQuiet && end.end === 'exited' && end.stderr === '',
  };
}

/** Builds the error for a failed command. @param what the command, such as `terraform plan`. */
export function callFailed(
  end: ToolExit,
  defaultCause: ToolFailureCause,
  what: string,
  events: readonly ToolDiagnostic[] = [],
  log?: ToolLog,
): ToolFailed {
  const diagnostics = [...events, ...(end.end === 'exited' ? diagnosticsInText(end.stderr) : [])];
  const reported = summarizeDiagnostics(diagnostics);
  if (end.end !== 'exited') return endedEarly(end.end, what, end.end === 'too-large' ? {} : { diagnostics: reported });
  const lock = parseLockHolder(diagnostics);
  if (lock !== undefined) {
    const masked = Object.fromEntries(Object.entries(lock).map(([name, text]) => [name, log?.mask(text) ?? text]));
    return new ToolFailed({
      cause: 'busy',
      message: 'The state is locked by another operation.',
      diagnostics: reported,
      lock: masked,
    });
  }
  if (isStale(diagnostics))
    return new ToolFailed({
      cause: 'state-moved',
      message: 'The saved plan is stale because the state has changed.',
      diagnostics: reported,
    });
  const how = end.exit === null ? 'was killed' : 'failed';
  return new ToolFailed({ cause: defaultCause, message: `${what} ${how}.`, diagnostics: reported });
}

const instanceKey = /\["(?:[^"\\]|\\.)*"\]/g;

/**
 * Shows an event that holds no value. Diagnostics and the output of provisioners can hold one that only a later `show` marks as sensitive. So
 * can an instance key, until the plan has been read.
 */
function showEvent(live: LiveLog, event: ToolEvent | undefined, command: string | undefined): void {
  const show = (text: string): void => live.show(command === 'apply' ? text : text.replace(instanceKey, '[…]'));
  if (event?.event === 'progress') show(event.message);
  if (event === undefined || !('action' in event)) return;
  show(`${event.address}: ${event.action} ${event.event}`);
  if (event.event === 'begun') live.resources.begin(event.address);
  else live.resources.end(event.address, event.event === 'done' ? 'done' : 'failed');
}

/**
 * The tool puts the resource's address before each line that a provisioner prints, and mixes the lines of several. A secret that wraps, as
 * Base64 does, would then no longer be recognized. So each resource's lines reach the log together, under one heading.
 */
interface ProvisionerOutput {
  take(address: string, line: string): void;
  /** Logs what one resource, or every one, has printed so far. */
  flush(address?: string): void;
}

/** A secret that is cut once is still masked, as a prefix and a suffix. */
const maxHeld = 64 * 1024;

function collectProvisionerOutput(log: Pick<ToolLog, 'append'>): ProvisionerOutput {
  const held = new Map<string, { readonly lines: string[]; size: number }>();
  function flush(address: string): void {
    const output = held.get(address);
    if (output) for (const line of [`${address}: provisioner output:`, ...output.lines]) log.append(line);
    held.delete(address);
  }
  return {
    take(address, line) {
      const output = held.get(address) ?? { lines: [], size: 0 };
      held.set(address, output);
      output.lines.push(line);
      output.size += line.length + 1;
      if (output.size >= maxHeld) flush(address);
    },
    flush(address) {
      for (const resource of address === undefined ? [...held.keys()] : [address]) flush(resource);
    },
  };
}
