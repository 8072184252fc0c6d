/** Finds lines that can put new code live on the old schema, because nothing orders them against a migration. Pure. */

import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { ActiveLine, Plan, PlanLine, ReleaseContext } from '../../model/config/plan.ts';
import { reachable } from '../../model/config/reachable.ts';
import type { Op } from '../../model/op/op.ts';
import { opOf } from '../../runtime/line-call.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { MAX_WARNINGS } from '../../yaml/tree.ts';
import { promotedBy, type Registry } from '../redeploy/with-redeploys.ts';

export interface EnvironmentLines {
  readonly context: ReleaseContext;
  /** Dependencies first. */
  readonly lines: readonly ActiveLine[];
}

/** Line `code` should wait for line `migration`. */
export interface MissingOrder {
  readonly code: string;
  readonly migration: string;
  readonly environment: string;
}

type Needs = Map<string, readonly string[]>;

/** One warning for each such line. The edits can be made together: they form no cycle. */
export function migrationOrderWarnings(
  ports: Registry,
  plan: Plan,
  environments: readonly EnvironmentLines[],
): Problem[] {
  const missing = Map.groupBy(findMissingOrder(ports, plan, environments), ({ code }) => code);
  return plan.lines
    .flatMap((line) => (missing.has(line.id) ? warningFor(plan, line, missing.get(line.id) ?? []) : []))
    .slice(0, MAX_WARNINGS);
}

export function findMissingOrder(
  ports: Registry,
  plan: Plan,
  environments: readonly EnvironmentLines[],
): MissingOrder[] {
  const missing: MissingOrder[] = [];
  for (const { context, lines } of environments) {
    const migrations = lines.filter((line) => isMigration(opOf(ports, line), line));
    if (migrations.length === 0) continue;
    const needs = needsIn(ports, { context, lines });
    // An edit for an earlier environment applies here too, so it comes first.
    const pairs = [
      ...missing.filter(({ code, migration }) => needs.has(code) && needs.has(migration)),
      ...codeLinesOf(ports, plan, lines, needs).flatMap(({ id: code }) =>
        migrations.toReversed().map(({ id: migration }) => ({ code, migration })),
      ),
    ];
    for (const { code, migration } of pairs) {
      if (follows(needs, code, migration) || follows(needs, migration, code)) continue;
      addNeed(needs, code, migration);
      missing.push({ code, migration, environment: context.environment });
    }
  }
  return missing;
}

const isMigration = (op: Op, { params }: ActiveLine): boolean =>
  op.forwardOnly === true || op.command?.of(params).migrations !== undefined;

/** `on_rollback: run` marks a deploy script and the builds before it, so only the last of such lines counts. */
function codeLinesOf(ports: Registry, plan: Plan, lines: readonly ActiveLine[], needs: Needs): ActiveLine[] {
  const written = new Map(plan.lines.map((line) => [line.id, line]));
  const declared = (line: ActiveLine): boolean | undefined => {
    const { releasesCode, recipe } = written.get(line.id) ?? {};
    const op = opOf(ports, line);
    return releasesCode ?? recipe?.releasesCode ?? op.releasesCode ?? (op.promotes === undefined ? undefined : true);
  };
  const isScript = (line: ActiveLine): boolean => {
    const { command, action } = opOf(ports, line);
    return line.onRollback === 'run' && (command ?? action) !== undefined && !isMigration(opOf(ports, line), line);
  };
  const candidates = lines.filter((line) => declared(line) ?? isScript(line));
  return candidates.filter(
    (line) => declared(line) || !candidates.some((later) => later !== line && follows(needs, later.id, line.id)),
  );
}

/** As in a run, a promotion also follows the lines that write into its deployment. */
function needsIn(ports: Registry, { context, lines }: EnvironmentLines): Needs {
  const needs: Needs = new Map(lines.map((line) => [line.id, line.needs]));
  const { pullRequest, ...place } = context;
  const run = { ...place, commit: context.sha, ...definedFields({ pullRequest }) };
  const specs = lines.map((spec) => ({ spec }));
  for (const line of lines)
    for (const { spec: writer } of promotedBy(ports, run, line, specs))
      if (!follows(needs, writer.id, line.id)) addNeed(needs, line.id, writer.id);
  return needs;
}

const follows = (needs: Needs, later: string, earlier: string): boolean =>
  reachable([later], (id) => needs.get(id)).has(earlier);

function addNeed(needs: Needs, line: string, needed: string): void {
  needs.set(line, [...(needs.get(line) ?? []), needed]);
}

/** The message holds the edit, because Slack and the console show no hints. */
function warningFor(plan: Plan, line: PlanLine, missing: readonly MissingOrder[]): Problem {
  const migrations = plan.lines.filter(({ id }) => missing.some(({ migration }) => migration === id));
  const runsWithLine = ({ environments }: PlanLine): boolean =>
    !environments || (line.environments ?? plan.environments).every((name) => environments.includes(name));
  const entries = [
    ...line.dependsOn.map((id) => entryText(id, line.optionalNeeds?.includes(id) === true)),
    ...migrations.map((migration) => entryText(migration.id, !runsWithLine(migration))),
  ];
  const names = listed(migrations.map(({ id }) => id));
  const where = listed([...new Set(missing.map(({ environment }) => environment))]);
  const edit = `${line.dependsOn.length > 0 ? 'change its list to' : 'set'} \`depends_on: [${entries.join(', ')}]\``;
  return {
    code: 'MIGRATION_UNORDERED',
    message: `line ${quoted(line.id)} does not wait for ${names} in ${where}, so new code can go live on the old schema: ${edit}`,
    hint: `If the migration must follow the code, add ${quoted(line.id)} to its \`depends_on\` instead. If the line releases no code that uses this database, give it \`releases_code: false\`.`,
    at: line.at,
  };
}

/** YAML reads these ids as other types, and some parsers refuse a bare `?` in a list. */
const entryText = (id: string, isOptional: boolean): string =>
  isOptional ? `"${id}?"` : /^(true|false|null)$/.test(id) ? `"${id}"` : id;
