import { toolOutputStep } from '../../engine/stacks/job/problem.ts';
import type { Problem } from '../../errors/error.ts';
import { reachable } from '../../model/config/reachable.ts';
import { asStackSpec } from '../../model/kinds/stack.ts';
import { type LineResult, wholeKeyOf } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isScan } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';

type FinishedLine = RunLine & { readonly result: LineResult };

/** All warnings of a report: the run's first, then the lines' grouped by source. */
export function collectWarnings(run: Run, lines: readonly FinishedLine[], head: RunReport['head']): Problem[] {
  return [
    ...bypassWarnings(run),
    ...(run.request.options.warnings ?? []),
    ...(head ? [unverifiedHeadWarning(run)] : []),
    ...(run.progress.warnings ?? []),
    ...lines.flatMap(({ spec }) => spec.warnings ?? []),
    ...(isScan(run.kind) ? [] : undeclaredReadWarnings(lines)),
    ...lines.flatMap(deletedDriftWarnings),
    ...lines.flatMap(notFoundWarnings),
    ...lines.flatMap(toolDifferedWarnings),
    ...lines.flatMap(toolWarnings),
    ...lines.flatMap(({ result }) => result.warnings ?? []),
  ];
}

function bypassWarnings({ request }: Run): Problem[] {
  const { beside } = request.options;
  if (beside === undefined) return [];
  const message = `This run used --local, so its changes are missing from the ledger of installation ${beside}.`;
  return [{ code: 'STACK_BYPASSED', message }];
}

function unverifiedHeadWarning({ commit }: Run): Problem {
  const message = `GitHub was unavailable during the approval check, so Lockkeeper could not verify that ${commit.slice(0, 7)} was still the latest commit.`;
  return { code: 'HEAD_UNVERIFIED', message };
}

/** Warns of each stack that reads a changing one without waiting for it. */
function undeclaredReadWarnings(lines: readonly FinishedLine[]): Problem[] {
  const byId = new Map(lines.map((line) => [line.spec.id, line]));
  function mayChange(id: string): boolean {
    const result = byId.get(id)?.result;
    return result !== undefined && (result.status === 'pending' || result.changes.length > 0);
  }
  function warning(reader: string, read: string): Problem {
    const isCycle = reachable([read], (id) => byId.get(id)?.spec.needs).has(reader);
    return {
      code: 'DEPENDENCY_UNDECLARED',
      message: `Line ${reader} reads the state of line ${read} without waiting for its changes, so ${reader} may keep old values until the next release.`,
      hint: isCycle
        ? `Line ${read} depends on ${reader}, so \`depends_on\` cannot order them. Release once more afterwards.`
        : `Add \`${read}\` to the \`depends_on\` of line ${reader}.`,
    };
  }
  return lines.flatMap(({ spec }) =>
    (asStackSpec(spec)?.links?.undeclared ?? []).filter(mayChange).map((read) => warning(spec.id, read)),
  );
}

function deletedDriftWarnings({ spec, result }: FinishedLine): Problem[] {
  const changed = result.notes?.['changedOutside'];
  if (changed === undefined) return [];
  const message = `Line ${spec.id}: ${changed} was deleted although it had been changed outside Lockkeeper.`;
  return [{ code: 'CHANGED_OUTSIDE', message }];
}

function notFoundWarnings({ spec, result }: FinishedLine): Problem[] {
  const labels = result.notes?.['not found'];
  if (labels === undefined) return [];
  const message = `Line ${spec.id}: the API did not find ${labels}, so this attempt deleted nothing there.`;
  const hint = 'It is no longer managed. If it was only moved or hidden, delete it at the provider.';
  return [{ code: 'PROVIDER_NOT_FOUND', message, hint }];
}

function toolDifferedWarnings({ run, spec, result }: FinishedLine): Problem[] {
  const differs = result.notes?.['differs'];
  if (differs === undefined || wholeKeyOf(result) === undefined) return [];
  const message = `Line ${spec.id}: the tool reported changes that differ from the approved plan: ${differs}.`;
  return [{ code: 'TOOL_DIFFERED', message, next: [toolOutputStep(run, spec.id)] }];
}

const toolWarnings = ({ spec, result }: FinishedLine): Problem[] =>
  (result.record?.warnings ?? []).map(({ code, message }) => ({ code, message: `Line ${spec.id}: ${message}` }));
