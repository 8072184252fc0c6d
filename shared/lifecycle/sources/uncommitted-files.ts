/** Tells the approver of a protected local run about files that are not in its commit, and keeps the approval to those files. */

import { hasEditedPlan } from '../../approvals/gate/uncommitted-source.ts';
import { recreateStep } from '../../engine/inspect/values/recreate-advice.ts';
import { filesOfStack } from '../../engine/stacks/files/stack-files.ts';
import { LockkeeperError, type Problem, withAdvice } from '../../errors/error.ts';
import { openCheckout, type UncommittedFile } from '../../iac/checkout/checkout.ts';
import { digestFiles, expand, type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { uncommittedDigest } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isDashboardRun, type Run, runScope } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recordFilesChanged } from '../../store/approvals/stale-plans.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { readRunLine, readRunLines } from '../../store/runs/run-store.ts';
import { foreignText } from '../../text/quoted.ts';

const maxNamedFiles = 10;

/**
 * Adds the warning FILES_UNCOMMITTED to each line that would use such files. If they are not those that were approved, the plan is stale.
 * In a run that leaves them out, the warning is FILES_LEFT_OUT.
 * @param archivesOf the checkouts that a line would run on. At most one is the working tree.
 * @param keptOf those that its teardowns have kept. Each may have been the working tree of its run.
 */
export async function withUncommittedFiles(
  ports: Ports,
  run: Run,
  lines: readonly PhaseLine[],
  archivesOf: (line: LineSpec) => readonly Uint8Array[],
  keptOf: (line: LineSpec) => readonly Uint8Array[] = () => [],
): Promise<readonly PhaseLine[]> {
  if (!modeOf(ports).readsCheckout) return lines;
  const opened = new Map<Uint8Array, WorkingTree | undefined>();
  const checked = lines.map((line) => {
    const differencesIn = (archives: readonly Uint8Array[]): Difference[] =>
      archives.flatMap((archive) => {
        if (!opened.has(archive)) opened.set(archive, openIfChanged(archive));
        const working = opened.get(archive);
        return (working && differenceFor(ports, line.spec, working)) ?? [];
      });
    const recreate = {
      ...recreateStep([line.spec.id], run),
      to: 'replace those of the last successful run',
      how: 'without uncommitted changes',
    };
    const found = [
      ...differencesIn(archivesOf(line.spec)).map((difference) =>
        run.settings.files === 'committed' ? leftOutWarning(difference) : usedWarning(difference, 'the working tree'),
      ),
      ...differencesIn(keptOf(line.spec)).map((difference) =>
        withAdvice(
          usedWarning(difference, 'the kept working tree of an earlier run'),
          'Approve only if you mean to run these files.',
          recreate,
        ),
      ),
    ];
    const added = [...new Map(found.map((warning) => [JSON.stringify(warning), warning])).values()];
    const warnings = [...(line.spec.warnings ?? []), ...added];
    return added.length > 0 ? { ...line, spec: { ...line.spec, warnings } } : line;
  });
  if (run.approval.consumed) await markStaleIfChanged(ports, run, checked);
  return checked;
}

/** The ids of the lines that would use uncommitted files of this checkout. */
export function linesWithUncommitted(ports: Ports, lines: readonly LineSpec[], archive: Uint8Array): string[] {
  const working = openIfChanged(archive);
  return lines.filter((spec) => working && differenceFor(ports, spec, working)).map(({ id }) => id);
}

/** The uncommitted files that one line would use. */
interface Difference {
  readonly line: string;
  /** The abbreviated hash. */
  readonly commit: string;
  readonly digest: string;
  /** The first few files, with masked paths. */
  readonly files: readonly UncommittedFile[];
  readonly list: string;
}

const usedWarning = ({ line, commit, digest, files, list }: Difference, what: string): Problem => ({
  code: 'FILES_UNCOMMITTED',
  message: `Line ${line} uses ${what}, which differs from commit ${commit}: ${list}.`,
  details: { line, digest, files },
});

const leftOutWarning = ({ line, commit, files, list }: Difference): Problem => ({
  code: 'FILES_LEFT_OUT',
  message: `Line ${line} uses the files of commit ${commit}, because rules do not cover uncommitted changes. Left out: ${list}.`,
  details: { line, files },
});

interface WorkingTree {
  readonly tree: SourceTree;
  readonly commit: string;
  readonly changed: readonly UncommittedFile[];
}

function openIfChanged(archive: Uint8Array): WorkingTree | undefined {
  const checkout = openCheckout(archive);
  const changed = checkout.uncommitted ?? [];
  return changed.length === 0 ? undefined : { tree: sourceTree(checkout), commit: checkout.commit ?? '', changed };
}

function differenceFor(ports: Ports, spec: LineSpec, { tree, commit, changed }: WorkingTree): Difference | undefined {
  const used = filesUsedBy(ports, spec, tree);
  // A deleted file always counts, because the line's files are found in a tree that no longer has it.
  const files = changed.filter(
    ({ path, change }) =>
      !used || change === 'deleted' || used.has(path) || expand(tree, path).some((file) => used.has(file)),
  );
  if (files.length === 0) return undefined;
  const contents = digestFiles(
    tree,
    files.flatMap(({ path }) => [path, ...expand(tree, path)]),
  );
  const shown = files
    .slice(0, maxNamedFiles)
    .map(({ path, change }) => ({ path: foreignText(ports.redactor.mask(path).slice(0, 200)), change }));
  const named = shown.map(({ path, change }) => `${path} (${change})`).join(', ');
  const rest = files.at(-1)?.path === '.' ? 'many' : files.length - shown.length;
  const more = rest === 0 ? '' : ` and ${rest} more`;
  const digest = sha256(JSON.stringify([files, contents]));
  return { line: spec.id, commit: commit.slice(0, 7), digest, files: shown, list: `${named}${more}` };
}

/** Undefined if the line can read any file, as a command can. A removal's line has no parameters to tell. */
function filesUsedBy({ registry }: Ports, spec: LineSpec, tree: SourceTree): ReadonlySet<string> | undefined {
  const op = stackOpOf(registry.find(spec.adapter, spec.op));
  try {
    return op && Object.keys(spec.params).length > 0 ? filesOfStack(tree, op, spec) : undefined;
  } catch (error) {
    if (error instanceof LockkeeperError) return undefined;
    throw error;
  }
}

/** Runs before the lines are stored again, so that a step that crashes between the two finds the same difference. */
async function markStaleIfChanged(ports: Ports, run: Run, lines: readonly PhaseLine[]): Promise<void> {
  const earlier = await readRunLines(ports.table, run.id);
  const approved = new Map(earlier.map(({ spec }) => [spec.id, uncommittedDigest(spec)]));
  const changed = lines.find(
    ({ spec }) => spec.approved?.length !== 0 && approved.get(spec.id) !== uncommittedDigest(spec),
  );
  if (changed) await recordFilesChanged(ports, run, changed.spec.id);
}

/** Whether a rule could allow the run on the files of its commit alone. An edited plan file is never left out: it is meant to be released. */
export async function mayUseCommitAlone(ports: Ports, run: Run): Promise<boolean> {
  const { gated, ruled, files, protects = [] } = run.settings;
  const { adopt, accept } = run.request.options;
  if (!modeOf(ports).readsCheckout || !gated || !ruled || files !== undefined || run.approval.consumed) return false;
  // `adopt` and `accept` hold only in the first round, and a change of files starts another.
  if ((adopt ?? accept) !== undefined || isDashboardRun(run) || traitsOf(run).appliesReleased) return false;
  const policy = await policyIfValid(ports, run.repository);
  const allows = (environment: string): boolean =>
    policy !== undefined &&
    (environmentPolicy(policy, environment).rules ?? []).some((rule) => rule.verdict === 'allow');
  return protects.some(allows) && (isRemoval(run.kind) || !(await hasEditedPlan(ports, run)));
}

/**
 * Whether the commit is planned before the working tree. Not if a person has released uncommitted files: while the working tree has nothing
 * new to write, a rule must not take that release back.
 * @param users finds the ids of the lines that would use uncommitted files.
 */
export async function triesCommitFirst(ports: Ports, run: Run, users: () => readonly string[]): Promise<boolean> {
  const lines = modeOf(ports).readsCheckout && run.settings.ruled ? users() : [];
  if (lines.length === 0 || !(await mayUseCommitAlone(ports, run))) return false;
  for (const { line, entries } of await readLedger(ports.table, runScope(run)))
    for (const writer of new Set(lines.includes(line) ? entries.flatMap((entry) => writerOf(entry) ?? []) : [])) {
      const written = await readRunLine(ports.table, writer, line);
      if (!written || uncommittedDigest(written.spec) !== undefined) return false;
    }
  return true;
}
