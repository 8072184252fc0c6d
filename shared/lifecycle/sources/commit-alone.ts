/** Decides whether a protected local run plans without its uncommitted files, which no `allow` rule covers. */

import { hasEditedPlan } from '../../approvals/gate/uncommitted-source.ts';
import { uncommittedDigest } from '../../model/run/lines/uncommitted.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isRemoval } from '../../model/run/purpose/run-kind.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { readRunLine } from '../../store/runs/run-store.ts';

/** Whether a rule could allow the run on the files of its commit. An edited plan file is never left out: its edit is meant to be released. */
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
