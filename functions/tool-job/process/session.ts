import { readdirSync, readFileSync } from 'node:fs';
import { orUndefined } from '../../../shared/errors/or-undefined.ts';

/** Signals each process group in the session of `leader`, because `timeout` starts its own. Without /proc, only the leader's. */
export function signalSession(leader: number | undefined, signal: NodeJS.Signals): void {
  if (leader === undefined) return;
  const ids = (orUndefined(() => readdirSync('/proc')) ?? []).filter((name) => /^\d+$/.test(name));
  const groups = ids.flatMap((id) => {
    const stat = orUndefined(() => readFileSync(`/proc/${id}/stat`, 'latin1')) ?? '';
    // The fields after the program's name, which can contain anything.
    const [_state, _parent, group, session] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return Number(session) === leader ? Number(group) : [];
  });
  for (const group of new Set([leader, ...groups])) orUndefined(() => process.kill(-group, signal));
}
