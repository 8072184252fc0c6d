import { hasPurpose } from '../../../../shared/model/run/purpose/purpose.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { mainScope } from '../../../../shared/plan/scope.ts';
import { findRun } from '../../../../shared/store/runs/find-run.ts';
import type { HintFlags } from '../../../queries/reader.ts';
import { asSuccess, type CommandResult } from '../../../queries/result.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { RunAction } from '../../backends/backend.ts';
import { isSharedJob } from '../../ci/shared-job.ts';
import type { Input } from '../../model/input.ts';
import { runResult } from '../../output/run-result.ts';
import { planFacts } from '../../runs/outcome.ts';
import type { CommandHandler } from '../command.ts';

/** `retry`, `cancel` and `undo`. @throws LockkeeperError NOT_FOUND, USAGE, RUN_NOT_OVER, RUN_OVER, NOT_AN_APPROVER */
export function runActionCommand(intent: RunAction['intent']): CommandHandler<Input<'run', 'restore'>> {
  return (input, context) =>
    context.backend.write('operate', async (writer) => {
      const target = await findRun(writer.store, writer.repository.id, input.run);
      const verb = intent === 'retry' && hasPurpose(target, 'rollback') ? 'rollback' : intent;
      const setsHold =
        (verb === 'undo' || verb === 'rollback') &&
        target.scope === mainScope &&
        isSharedJob(input, context.environment);
      const jobUser = setsHold
        ? await (await import('../approval/ci-hold.ts')).holdingUser(verb, target.environment, context)
        : undefined;
      // An interrupted run may be the one to cancel, so it must not be finished first.
      if (intent !== 'cancel') await writer.resumeRuns();
      const run = await writer.waitForRun(
        await writer.submit(target, { intent, ...(input.restore && { restore: true }), ...(jobUser && { jobUser }) }),
      );
      const report = await loadRunReport(writer.store, run);
      const facts = input.installation === undefined ? undefined : await planFacts(writer.store, run);
      return intent === 'cancel' ? cancelResult(report, input) : runResult(report, input, facts);
    });
}

/** Succeeds if the run was cancelled. A run that ended another way keeps its own exit code. */
export function cancelResult(report: RunReport, flags: HintFlags): CommandResult {
  const result = runResult(report, flags);
  return report.status === 'cancelled' ? asSuccess(result) : result;
}
