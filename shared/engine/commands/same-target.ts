/** Lockkeeper cannot see what a command made, so it compares what two lines were given and returned. */

import { canonicalJson } from '../../json/canonical-json.ts';
import { outputVariable } from '../../model/iac/command-work.ts';
import type { CommandAttempt } from '../../model/ledger/command-entry.ts';
import { type Teardown, teardownsOf } from '../../model/ledger/teardown.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { compareKnown } from '../values/compare-known.ts';
import type { FoundCommand } from './entry.ts';
import { isSameValues } from './teardowns.ts';
import { openValues } from './values.ts';

type CommandEntry = FoundCommand['entry'];

/** Both would run the same command with the same values, so one run does for both. */
export function isSameTeardown(ports: WorkerPorts, a: Teardown, b: Teardown): boolean {
  if (canonicalJson(a.destroy) !== canonicalJson(b.destroy)) return false;
  if (a.sealed === b.sealed) return true;
  const [ofA, ofB] = [openValues(ports, a), openValues(ports, b)];
  return !!ofA && !!ofB && isSameValues(ofA.variables, ofB.variables) && isSameValues(ofA.outputs, ofB.outputs);
}

/**
 * Whether `next`, in any plan of the scope, may provide what `old` made. A wrong yes only postpones the teardown, while a
 * wrong no deletes something that is live.
 */
export function maySucceed(ports: WorkerPorts, old: CommandEntry, next: CommandEntry): boolean {
  const [before, now] = [latestAttempt(old), latestAttempt(next)];
  if (!before?.destroy || !now) return false;
  const same = compareValues(ports, old, next);
  const hasSameDestroy = canonicalJson(before.destroy.text) === canonicalJson(now.destroy?.text ?? null);
  const agrees = [...same.values()].every(Boolean);
  if (hasSameDestroy && before.destroy.path === now.destroy?.path && agrees) return true;
  if (!tookThePlaceOf(old, next)) return false;
  const named = namesIn(before).filter((path) => same.has(path));
  if (named.length > 0) return named.some((path) => same.get(path));
  return hasSameDestroy || old.label === next.label || (now.destroy !== undefined && same.size > 0 && agrees);
}

const latestAttempt = ({ command }: CommandEntry): CommandAttempt | undefined => command.begun ?? command.last;

/** Lines that were in the plan together are not each other's new name. */
function tookThePlaceOf(old: CommandEntry, { command, cleanAt = '', run }: CommandEntry): boolean {
  const { left, last } = old.command;
  if (run === old.run || cleanAt < (last?.at ?? '')) return false;
  // An orphan of 0.2.0 has no `left`.
  return left ? command.firstCommit === left.commit || cleanAt >= left.at : old.orphan === true;
}

/** For each variable that `destroy` gets in both lines, secrets aside: whether its value is the same. Unknown counts as the same. */
function compareValues(ports: WorkerPorts, old: CommandEntry, next: CommandEntry): Map<string, boolean> {
  const [before, now] = [latestAttempt(old), latestAttempt(next)] as [CommandAttempt, CommandAttempt];
  const same = new Map<string, boolean>();
  for (const [path, value] of Object.entries(before.env))
    if (now.env[path] && !before.destroy?.secrets[path])
      same.set(path, compareKnown(value, now.env[path]) !== 'different');
  const provided = outputsOf(ports, next);
  for (const [path, values] of outputsOf(ports, old))
    if (provided.has(path))
      same.set(
        path,
        values.some((value) => provided.get(path)?.includes(value)),
      );
  return same;
}

function outputsOf(ports: WorkerPorts, { command }: CommandEntry): Map<string, string[]> {
  const outputs = [...teardownsOf(command), ...(command.last ? [command.last] : [])].flatMap((holder) =>
    Object.entries(openValues(ports, holder)?.outputs ?? {}),
  );
  const byName = Map.groupBy(outputs, ([name]) => `env.${outputVariable}_${name.toUpperCase()}`);
  return new Map([...byName].map(([path, all]) => [path, all.map(([, { value }]) => value)]));
}

/** The variables that the text of `destroy` mentions. A script can read others. */
const namesIn = ({ destroy }: CommandAttempt): string[] =>
  [
    ...[destroy?.text ?? []]
      .flat()
      .join(' ')
      .matchAll(/\$\{?(\w+)/g),
  ].map(([, name]) => `env.${name}`);
