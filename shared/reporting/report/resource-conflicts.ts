import { duplicateResourceProblem } from '../../engine/inspect/ownership/ownership-conflict.ts';
import type { Problem } from '../../errors/error.ts';
import type { NamedResource } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';

/**
 * If two lines declare the same resource and one would write it, blocks the later line and its dependants, as an apply would. If the later
 * line already owns the resource, blocks the earlier one.
 */
export function blockConflictingLines(lines: readonly RunLine[]): readonly RunLine[] {
  const refused = new Map<string, Problem>();
  const declarations = lines.flatMap((line, position) =>
    (line.result?.names ?? []).map(({ identity }) => ({ identity, line, position })),
  );
  const byIdentity = Map.groupBy(declarations, ({ identity }) => identity);
  for (const [at, later] of lines.entries()) {
    const rivals = (later.result?.names ?? [])
      .flatMap(({ identity }) => byIdentity.get(identity) ?? [])
      .filter(({ position }) => position < at);
    for (const earlier of new Set(rivals.sort((a, b) => a.position - b.position).map(({ line }) => line))) {
      const found = findConflict(earlier, later);
      if (found)
        refused.set(
          found.loser.spec.id,
          refused.get(found.loser.spec.id) ?? conflictProblem(found.label, earlier, later),
        );
    }
  }
  if (refused.size === 0) return lines;
  blockDependants(lines, refused);
  return lines.map((line) => blocked(line, refused.get(line.spec.id)));
}

function findConflict(earlier: RunLine, later: RunLine): { label: string; loser: RunLine } | undefined {
  const known = new Map((earlier.result?.names ?? []).map((name) => [name.identity, name]));
  for (const name of later.result?.names ?? []) {
    const other = known.get(name.identity);
    if (other && clash(other, name)) return { label: name.label, loser: name.owns && !other.owns ? earlier : later };
  }
  return undefined;
}

/** There is no conflict if neither line writes, or if one uses `keep`. */
const clash = (one: NamedResource, other: NamedResource): boolean =>
  (one.writes || other.writes) === true && !one.keeps && !other.keeps;

const conflictProblem = (label: string, earlier: RunLine, later: RunLine): Problem =>
  duplicateResourceProblem(later.spec.adapter, label, [earlier.spec.id, later.spec.id]);

/** Blocks dependants transitively. `lines` may be in any order. */
function blockDependants(lines: readonly RunLine[], refused: Map<string, Problem>): void {
  for (let before = -1; before !== refused.size;) {
    before = refused.size;
    for (const { spec } of lines) {
      const dead = spec.needs.find((id) => refused.has(id));
      if (dead === undefined || refused.has(spec.id)) continue;
      const message = `This line depends on line ${dead}, which is blocked.`;
      refused.set(spec.id, { code: 'DEPENDENCY_BLOCKED', message, details: { line: dead } });
    }
  }
}

function blocked(line: RunLine, problem: Problem | undefined): RunLine {
  if (!problem || !line.result || line.result.status === 'blocked' || line.result.status === 'error') return line;
  const { effects: _none, waitingFor: _for, waitingOn: _on, ...result } = line.result;
  return { ...line, result: { ...result, status: 'blocked', problem } };
}
