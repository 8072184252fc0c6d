import type { Problem } from '../../errors/error.ts';
import { hasApplied } from '../../lifecycle/finish/close-early.ts';
import { isWrite } from '../../model/approval/effect.ts';
import { hasPurpose } from '../../model/run/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';

/** A rollback whose differing lines all stay would end as a success and leave the fault live. One that only repeats or ends an earlier one is fine. */
export async function whyNothingGoesBack(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
): Promise<Problem | undefined> {
  if (!hasPurpose(run, 'rollback') || lines.some(({ result }) => result?.effects?.some(isWrite))) return undefined;
  if (!lines.some(({ result }) => result?.stays) && !run.settings.added?.length) return undefined;
  if (liveCommitsOf(await readHead(ports.table, runScope(run)))?.commit === run.commit) return undefined;
  if (await hasApplied(ports, run)) return undefined;
  return {
    code: 'ROLLBACK_REFUSED',
    message: `Nothing goes back: every line that differs from commit ${run.commit.slice(0, 7)} stays.`,
    hint: 'Name a line with --include, choose an earlier release with --to, or release a fix.',
  };
}
