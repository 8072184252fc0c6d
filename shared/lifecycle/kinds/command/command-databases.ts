/** Finds the database lines that a command works on. */

import type { ActiveLine, Params } from '../../../model/config/plan.ts';
import { reachable } from '../../../model/config/reachable.ts';
import { lineTraitsOf } from '../../../model/op/line-kind.ts';
import { declaredOutputs } from '../../../model/op/op.ts';
import { outputsIn } from '../../../plan/references.ts';
import { opOf } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';

type Registry = Pick<Ports, 'registry'>;
type Line = Pick<ActiveLine, 'id' | 'adapter' | 'op' | 'params' | 'needs'>;
export type LinesById = ReadonlyMap<string, Line>;

const envOf = ({ params }: Line): Params => (params['env'] ?? {}) as Params;

export const upstreamOf = (plan: LinesById, { needs }: Line): Set<string> =>
  reachable(needs, (id) => plan.get(id)?.needs);

/** A credential leads to the database that it was made for. What a stack or command returns can lead anywhere. */
function databasesBehind(ports: Registry, plan: LinesById, values: Params): string[] {
  const found = outputsIn(values).flatMap(({ line: id, output }) => {
    const line = plan.get(id);
    if (!line) return [];
    const op = opOf(ports, line);
    if (op.databases) return id;
    const isCredential = op.access !== undefined || declaredOutputs(op, line.params)[output]?.sensitive;
    return isCredential && !lineTraitsOf(op).runsFiles ? databasesBehind(ports, plan, line.params) : [];
  });
  return [...new Set(found)];
}

const addressVariable = /(?:DATABASE|POSTGRES|MYSQL|^PG|^DIRECT|(?:^|_)DB).*(?:URL|URI|DSN|STRING|HOST)/i;

/** Empty if `env` also names a database from elsewhere: the plan's may then be only a shadow database or a source. */
function usedDatabases(ports: Registry, plan: LinesById, line: Line): string[] {
  const namesOther = Object.entries(envOf(line)).some(
    ([name, value]) => addressVariable.test(name) && databasesBehind(ports, plan, { value }).length === 0,
  );
  return namesOther ? [] : databasesBehind(ports, plan, envOf(line));
}

/** The database line that a command migrates, if that is beyond doubt. */
export function soleDatabase(ports: Registry, plan: LinesById, line: Line): Line | undefined {
  const [id, ...others] = usedDatabases(ports, plan, line);
  return id === undefined || others.length > 0 ? undefined : plan.get(id);
}

/** The lines whose values a command or stack may pass on to this line's `env`. */
const linesBehindRelays = (ports: Registry, plan: LinesById, line: Line): string[] =>
  outputsIn(envOf(line))
    .flatMap((output) => plan.get(output.line) ?? [])
    .filter((producer) => lineTraitsOf(opOf(ports, producer)).runsFiles)
    .flatMap((producer) => [...upstreamOf(plan, producer)]);

/** Tells each command its databases. One that may be rebuilt counts for every command that comes after it. */
export function withDatabases(ports: Registry, plan: LinesById, lines: readonly PhaseLine[]): PhaseLine[] {
  const migrating = [...plan.values()].filter((line) => opOf(ports, line).command?.of(line.params).migrations);
  const migrated = new Set(migrating.flatMap((line) => databasesBehind(ports, plan, envOf(line))));
  return lines.map((line) => {
    const { spec } = line;
    if (spec.kind !== 'command') return line;
    const { once, migrations } = opOf(ports, spec).command?.of(spec.params) ?? {};
    // A seed may copy rows from another database.
    const used = once ? databasesBehind(ports, plan, envOf(spec)) : usedDatabases(ports, plan, spec);
    const relayed = migrations && used.length === 0 ? linesBehindRelays(ports, plan, spec) : [];
    const mayUse = (candidate: Line) => (once || relayed.includes(candidate.id)) && opOf(ports, candidate).databases;
    const upstream = [...upstreamOf(plan, spec)]
      .flatMap((id) => plan.get(id) ?? [])
      .filter((candidate) => used.includes(candidate.id) || migrated.has(candidate.id) || mayUse(candidate))
      .map(({ id }) => id);
    const settings = { ...spec.settings, databases: { used, upstream } };
    return upstream.length === 0 ? line : { ...line, spec: { ...spec, settings } };
  });
}
