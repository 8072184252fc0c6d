import { reachable } from '../../model/config/reachable.ts';

/** The parts of a line that matter for scheduling redeploys. */
export interface RedeployNode {
  readonly id: string;
  readonly needs: readonly string[];
  /** The line's redeploy group; absent if its writes need no redeploy. */
  readonly group?: string;
  /** Lines whose deployment outputs this line needs. */
  readonly awaits: readonly string[];
}

/** One redeploy. It runs after its lines and after the previous batch of the same group. */
export interface Batch {
  readonly id: string;
  readonly lines: readonly string[];
  readonly after: readonly string[];
}

/** Cannot collide with a line id from a plan file. */
const batchId = (number: number): string => `redeploy:${number}`;

/**
 * Groups lines into shared redeploys (P8). Simulates the run and redeploys only when no line can proceed, so a line never waits for a redeploy
 * that waits for it. A line that needs its own group's deployment goes into a later batch. Deterministic.
 */
export function batchesOf(lines: readonly RedeployNode[]): readonly Batch[] {
  const written = new Set<string>();
  const deployed = new Set<string>();
  const batches: Batch[] = [];
  const lastOf = new Map<string, string>();
  const writers = lines.filter((line) => line.group !== undefined);
  const undeployed = () => writers.filter((line) => written.has(line.id) && !deployed.has(line.id));
  const deploy = (group: string) => {
    const batch = undeployed().flatMap((line) => (line.group === group ? line.id : []));
    const before = lastOf.get(group);
    const id = batchId(batches.length + 1);
    batches.push({ id, lines: batch, after: before === undefined ? batch : [...batch, before] });
    lastOf.set(group, id);
    for (const line of batch) deployed.add(line);
  };
  for (;;) {
    writeAll(lines, written, deployed);
    const due = [...new Set(undeployed().map((line) => line.group as string))];
    if (due.length === 0) return batches;
    for (const group of written.size === lines.length ? due : nextGroups(due, lines, written, deployed)) deploy(group);
  }
}

/** Marks as written every line that can proceed without another redeploy. */
function writeAll(lines: readonly RedeployNode[], written: Set<string>, deployed: ReadonlySet<string>): void {
  for (let before = -1; before < written.size;) {
    before = written.size;
    for (const line of lines) {
      if (line.needs.every((id) => written.has(id)) && line.awaits.every((id) => deployed.has(id)))
        written.add(line.id);
    }
  }
}

/**
 * Chooses what to redeploy when no line can proceed. Prefers awaited groups with no writers left, then groups whose remaining writers all
 * depend on the redeploy. Otherwise picks one group, which will be redeployed twice.
 */
function nextGroups(
  due: readonly string[],
  lines: readonly RedeployNode[],
  written: ReadonlySet<string>,
  deployed: ReadonlySet<string>,
): readonly string[] {
  const left = lines.filter((line) => !written.has(line.id));
  const byId = new Map(lines.map((line) => [line.id, line]));
  const awaited = new Set(
    left.flatMap((line) =>
      line.awaits.filter((id) => written.has(id) && !deployed.has(id)).map((id) => byId.get(id)?.group),
    ),
  );
  const waitedFor = due.filter((group) => awaited.has(group));
  const whole = waitedFor.filter((group) => !left.some((line) => line.group === group));
  if (whole.length > 0) return whole;
  const blocking = waitedFor.filter((group) =>
    left.filter((line) => line.group === group).every((line) => dependsOnGroup(line, group, byId)),
  );
  if (blocking.length > 0) return blocking;
  return (waitedFor.length > 0 ? waitedFor : due).slice(0, 1);
}

/** Whether a line depends, directly or not, on the group's deployment outputs. */
function dependsOnGroup(line: RedeployNode, group: string, byId: ReadonlyMap<string, RedeployNode>): boolean {
  const upstream = reachable([line.id], (id) => byId.get(id)?.needs);
  return [...upstream].flatMap((id) => byId.get(id)?.awaits ?? []).some((id) => byId.get(id)?.group === group);
}
