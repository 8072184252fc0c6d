import type { StackAction, ToolFailureCause } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import type { ToolExit } from '../../process/run-tool.ts';
import { endedEarly } from '../../stack/ended-early.ts';
import { diagnosticText, isStale, parseLockHolder, summarizeDiagnostics } from './diagnostics.ts';
import { diagnosticsInText, parseEvent, type ToolDiagnostic } from './events.ts';
import { collectProvisionerOutput } from './provisioner-output.ts';
import { showEvent } from './show-event.ts';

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
