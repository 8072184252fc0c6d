import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { hasApplied } from '../../lifecycle/finish/close-early.ts';
import { isWrite } from '../../model/approval/effect.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { keepsFields } from '../../reporting/report/rollback-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';

/** A rollback whose differing lines all stay would end as a success and leave the fault live. One that only repeats or ends an earlier one is fine. */
export async function whyNothingGoesBack(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
): Promise<Problem | undefined> {
  if (!hasPurpose(run, 'rollback') || lines.some(({ result }) => result?.effects?.some(isWrite))) return undefined;
  const reasons = lines.flatMap(({ result }) => result?.stays?.reason ?? []);
  const hasFields = lines.some(({ result }) => keepsFields(result));
  if (reasons.length === 0 && !hasFields && !run.settings.added?.length) return undefined;
  if (liveCommitsOf(await readHead(ports.table, runScope(run)))?.commit === run.commit) return undefined;
  if (await hasApplied(ports, run)) return undefined;
  const remedies = [
    ...(reasons.includes('accepted') ? ['To overwrite an accepted edit, add --reconcile.'] : []),
    ...(reasons.some((reason) => reason !== 'accepted') ? ['To take a line back anyway, name it with --include.'] : []),
    ...(reasons.includes('needs-outputs') ? ['If it needs an earlier value, name the line that gives the value.'] : []),
    ...(run.settings.added?.length
      ? ['To remove what was added, release a revert, lift the hold and then prune.']
      : []),
    ...(hasFields ? ['To take a field back, release its earlier value.'] : []),
    'If the fault is older, choose an earlier release with --to.',
  ];
  return {
    code: 'ROLLBACK_REFUSED',
    message: `Nothing goes back: everything that differs from commit ${run.commit.slice(0, 7)} stays.`,
    ...advised(...remedies, { verb: 'status', flags: { history: true }, to: 'list the releases' }),
  };
}
