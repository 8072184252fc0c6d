import type { Problem } from '../../errors/error.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { type FreezePorts, readFreeze } from './freeze.ts';

export interface FreezeTarget {
  readonly repository: { readonly id: string };
  readonly environment: string;
  readonly settings: Pick<RunSettings, 'protects'>;
}

/** Returns the longest-lasting active freeze among the environments that a run changes. */
export async function findActiveFreeze(
  ports: FreezePorts,
  { repository, environment, settings }: FreezeTarget,
): Promise<Freeze | undefined> {
  const found: Freeze[] = [];
  for (const one of new Set([environment, ...(settings.protects ?? [])])) {
    const freeze = await readFreeze(ports, repository.id, one);
    if (freeze) found.push(freeze);
  }
  return found.sort((a, b) => b.until.localeCompare(a.until))[0];
}

/** For example `production is frozen until 2026-01-05 10:00 UTC by ada: year end.` Contains user input, so escape it for display. */
export const freezeText = ({ environment, until, by, reason, unreadable }: Freeze): string =>
  unreadable
    ? `${environment} is frozen because its freeze record cannot be read (${reason}). Freeze or unfreeze it to replace the record.`
    : `${environment} is frozen until ${formatUtc(until)} by ${by}: ${reason.replace(/\.+$/, '')}.`;

/** Builds the FROZEN error. @param run pass this if the freeze ended the run, to add a retry hint. */
export function frozenProblem(freeze: Freeze, run?: { readonly id: string }): Problem {
  const thaw = `Wait for the freeze to end or run \`lockkeeper unfreeze ${freeze.environment}\``;
  const hint = run ? `${thaw}; then run \`lockkeeper retry ${run.id.slice(0, 12)}\`.` : `${thaw}.`;
  return { code: 'FROZEN', message: freezeText(freeze), hint, details: { ...freeze } };
}
