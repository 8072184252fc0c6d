import { parseRollbackFlags, type RollbackFlags } from '../../../../events/rollback-command.ts';
import { spellProblem } from '../../../../shared/advice/sentences.ts';
import { type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { RollbackStart } from '../../backends/backend.ts';
import { isSharedJob } from '../../ci/shared-job.ts';
import { chosenPlan, type Input } from '../../model/input.ts';
import { runResult, withTimeout } from '../../output/run-result.ts';
import type { CommandHandler } from '../command.ts';

type RollbackInput = Input<never, 'to' | 'include' | 'exclude' | 'reconcile' | 'wait' | 'waitTimeout'> &
  Pick<RollbackFlags, 'of'>;

/** @throws LockkeeperError USAGE, PLAN_MISSING, ROLLBACK_REFUSED, NOT_AN_APPROVER, STATE_ROLE */
export const rollbackCommand: CommandHandler<RollbackInput> = (input, context) => {
  const request = parseRollback(input);
  return context.backend.write('operate', async (writer) => {
    if (input.branch !== undefined && input.branch !== writer.repository.defaultBranch) throw otherBranch();
    const jobUser = isSharedJob(input, context.environment)
      ? await (await import('../approval/ci-hold.ts')).holdingUser('rollback', request.environment, context)
      : undefined;
    const { report, timeout } = await writer.outcomeOf(await writer.rollBack(request, jobUser), input);
    const result = runResult(report, input);
    return timeout ? withTimeout(result, spellProblem(timeout, readerOf(input, report))) : result;
  });
};

/** Takes what to roll back only from flags, never from the checkout or CI's variables. */
function parseRollback(input: RollbackInput): RollbackStart {
  const { env: environment, to, include, exclude, of, wait, waitTimeout } = input;
  if (!environment)
    throw usageError('A rollback needs --env.', {
      verb: 'status',
      flags: { history: true },
      to: 'see each environment’s releases',
    });
  const parsed = parseRollbackFlags({
    plan: chosenPlan(input),
    to,
    include,
    exclude,
    of,
    reconcile: input.reconcile || undefined,
  });
  if ('fault' in parsed) throw usageError(parsed.fault, { verb: 'help', name: 'rollback' });
  return { environment, ...parsed, ...definedFields({ wait, waitTimeout }) };
}

const otherBranch = (): LockkeeperError =>
  usageError(
    'Only releases of the default branch can be rolled back.',
    'Leave out --branch. To take a preview back, push a revert to its branch.',
  );
