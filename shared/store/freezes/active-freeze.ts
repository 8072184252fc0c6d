import { advised, type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { closedWindow } from './closed-window.ts';
import { type FreezePorts, readFreeze } from './freeze.ts';

export interface FreezeTarget {
  readonly repository: { readonly id: string };
  readonly environment: string;
  readonly settings: Pick<RunSettings, 'protects' | 'windows'>;
}

/** Returns the longest-lasting active freeze among the environments that a run changes, or else its closed window. */
export async function findActiveFreeze(
  ports: FreezePorts,
  { repository, environment, settings }: FreezeTarget,
): Promise<Freeze | undefined> {
  const found: Freeze[] = [];
  for (const one of new Set([environment, ...(settings.protects ?? [])])) {
    const freeze = await readFreeze(ports, repository.id, one);
    if (freeze) found.push(freeze);
  }
  return found.sort((a, b) => b.until.localeCompare(a.until))[0] ?? closedWindow(settings.windows, ports.clock.now());
}

/** For example `production is frozen until 2026-01-05 10:00 UTC by ada: year end.` Contains user input, so escape it for display. */
export function freezeText({ environment, until, by, reason, unreadable, window }: Freeze): string {
  if (window?.opens) return `${environment} is outside its release window (${reason}). It opens ${window.opens}.`;
  if (window) return `${environment} is outside its release window, and ${reason}.`;
  return unreadable
    ? `${environment} is frozen because its freeze record cannot be read (${reason}). Freeze or unfreeze it to replace the record.`
    : `${environment} is frozen until ${formatUtc(until)} by ${by}: ${reason.replace(/\.+$/, '')}.`;
}

/** How a run that waits can start sooner. A window cannot be lifted like a freeze. */
export const soonerStep = ({ window, environment }: Freeze, run: string): Step =>
  window ? { verb: 'hotfix', run, when: 'In an emergency' } : unfreezeStep(environment);

const unfreezeStep = (environment: string): Step => ({
  verb: 'unfreeze',
  scope: { environment },
  to: 'end the freeze early',
});

/** Builds the FROZEN error. @param run pass this if the freeze ended the run, to advise a retry. */
export function frozenProblem(freeze: Freeze, run?: { readonly id: string }): Problem {
  const forWindow = freeze.window?.opens ? 'Wait until the window opens.' : 'Change `windows` in lockkeeper.yaml.';
  const thaw = freeze.window ? [forWindow] : ['Wait for the freeze to end.', unfreezeStep(freeze.environment)];
  const advice = advised(...thaw, run && { verb: 'retry', run: run.id, when: 'After that' });
  return { code: 'FROZEN', message: freezeText(freeze), ...advice, details: { ...freeze } };
}
