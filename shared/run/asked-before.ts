import type { ShownField } from '../engine/op.ts';
import type { Run } from './items.ts';
import { olderAsking } from './open-runs.ts';
import type { LineReport, MovedLiteral, ReportedQuestion, RunReport } from './report.ts';
import type { ControlWorld } from './world.ts';

const mostTold = 20;

/**
 * Lists the plain-text plan values that changed since the previous approval request of this run, or of the run it supersedes. Other values are
 * known only by fingerprint and cannot be shown.
 */
export async function sinceAskedBefore(world: ControlWorld, run: Run, lines: readonly LineReport[]): Promise<ReportedQuestion['earlier']> {
  const earlier = await askedBefore(world, run);
  const digest = earlier?.question?.digest;
  if (!earlier || digest === undefined) return undefined;
  const literals = movedLiterals(earlier.lines, lines);
  return literals.length > 0 ? { digest, literals: literals.slice(0, mostTold) } : undefined;
}

async function askedBefore(world: ControlWorld, run: Run): Promise<RunReport | undefined> {
  const own = run.question === undefined ? undefined : await askedIn(world, run);
  if (own) return own;
  const older = await olderAsking(world, run);
  return older && askedIn(world, older);
}

/** Returns undefined unless the run's latest report is its approval request. */
async function askedIn({ objects }: ControlWorld, { report, question }: Run): Promise<RunReport | undefined> {
  const stored = report === undefined ? undefined : await objects.get(report);
  const found = stored && (JSON.parse(stored.body) as RunReport);
  return found?.status === 'awaiting' && found.question?.digest === question?.digest ? found : undefined;
}

/** Lists attributes whose planned value differs between the two plans and is plain text in at least one. */
export function movedLiterals(earlier: readonly LineReport[], now: readonly LineReport[]): MovedLiteral[] {
  const fields = new Map(earlier.flatMap(({ id, changes }) => changes.flatMap(({ key, fields }) => fields.map((field) => [placeOf(id, key, field), field]))));
  return now.flatMap(({ id, changes }) =>
    changes.flatMap(({ key, label, fields: wanted }) =>
      wanted.flatMap((field): MovedLiteral[] => {
        const before = fields.get(placeOf(id, key, field))?.after;
        const { path, after } = field;
        if (!before || (before.state !== 'literal' && after.state !== 'literal') || JSON.stringify(before) === JSON.stringify(after)) return [];
        return [{ line: id, label, path, before, after }];
      }),
    ),
  );
}

const placeOf = (line: string, key: string, { path }: ShownField): string => JSON.stringify([line, key, path]);
