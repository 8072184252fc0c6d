import { advised, type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import type { ReleaseWindow, WindowsByEnvironment } from '../../model/config/release-window.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { policyPath } from '../../policy/policy.ts';
import { covers, isOpen, nextOpening } from '../../policy/windows.ts';
import { formatUtc, isoTime } from '../../time/timestamps.ts';
import { formatInZone } from '../../time/wall-clock.ts';
import { type FreezePorts, noEnd, readFreeze } from './freeze.ts';

interface FreezeTarget {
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

/** The freeze that lasts until all these environments are open at once. Undefined if they are open now. */
export function closedWindow(windows: WindowsByEnvironment | undefined, now: number): Freeze | undefined {
  const all = Object.entries(windows ?? {});
  const closed = all.find(([, set]) => !isOpen(set, now));
  if (!closed) return undefined;
  const [environment, set] = closed;
  const opensAt = nextOpening(Object.values(windows ?? {}), now);
  if (opensAt === undefined) {
    const reason = `the windows of ${all.map(([name]) => name).join(' and ')} are never open at the same time`;
    return { environment, reason, until: noEnd, by: policyPath, window: {} };
  }
  const causes = closingEntries(set, now);
  const { zone } = causes.find((cause) => covers(cause, opensAt)) ?? (causes[0] as ReleaseWindow);
  const reason = causes.map(({ effect, text, zone }) => `${effect} ${text} ${zone}`).join('; ');
  return {
    environment,
    reason,
    until: isoTime(opensAt),
    by: policyPath,
    window: { opens: formatInZone(zone, opensAt) },
  };
}

/** The `deny` entries that apply, or else the `allow` entries that do not. */
function closingEntries(set: readonly ReleaseWindow[], now: number): ReleaseWindow[] {
  const denying = set.filter((window) => window.effect === 'deny' && covers(window, now));
  return denying.length > 0 ? denying : set.filter(({ effect }) => effect === 'allow');
}
