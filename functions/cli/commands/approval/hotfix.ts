import { findRun } from '../../../../shared/store/runs/find-run.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { Input } from '../../model/input.ts';
import { runResult } from '../../output/run-result.ts';
import type { CommandHandler } from '../command.ts';

/** @throws LockkeeperError NOT_FOUND, USAGE, RUN_OVER, NOT_AN_APPROVER */
export const hotfixCommand: CommandHandler<Input<'run', 'reason' | 'skip'>> = (input, context) =>
  context.backend.write('operate', async (writer) => {
    await writer.resumeRuns();
    const target = await findRun(writer.store, writer.repository.id, input.run);
    const reason = context.redactor.mask(input.reason ?? '');
    const run = await writer.hotfix(target, { reason, ...(input.skip && { skip: input.skip }) });
    return runResult(await loadRunReport(writer.store, run), input);
  });
