import type { ControlMessage } from '../../events/control-message.ts';
import { cleanUp } from '../clean-up/clean-up.ts';
import { dashboardStep } from '../dashboard/dashboard-step.ts';
import { isPermanent, problemOf } from '../errors/error.ts';
import { commandStep } from '../intake/command-step.ts';
import { lookForLost } from '../intake/lost.ts';
import { clickStep } from '../intake/slack-click.ts';
import { intakeStep } from '../intake/step.ts';
import { LedgerMoved } from '../ledger/ledger-line.ts';
import { AnswerLost } from '../ports/table.ts';
import { beginScans } from '../scans/begin-scans.ts';
import { toolEnded } from '../stacks/tool-ended.ts';
import { isClickId, isCommandId, runKey } from '../table/keys.ts';
import { advance } from './advance.ts';
import { Again } from './again.ts';
import type { Arrival } from './arrive.ts';
import { failStep } from './fail-step.ts';
import type { ControlWorld } from './world.ts';

/**
 * Routes a control queue message to its handler.
 * @throws RetryLater to retry after a delay. Other errors are also retried, until the message is dead-lettered.
 */
export async function controlStep(world: ControlWorld, message: ControlMessage): Promise<void> {
  if (message.format === 3) return lookForLost(world);
  if (message.format === 4) return cleanUp(world, message);
  try {
    if (message.format === 5) return await dashboardStep(world, message);
    if (message.format === 6) return await beginScans(world, message);
    if (message.format === 7) return await toolEnded(world, message);
    if (isCommandId(message.run)) return await commandStep(world, message.run);
    if (isClickId(message.run)) return await clickStep(world, message.run);
    // mutation-point: step.run-item
    const item = await world.table.get(runKey(message.run));
    if (!item) return world.log.warn('control message refers to an unknown run', { run: message.run });
    if (item['kind'] === 'intake') return await intakeStep(world, item);
    // mutation-point: step.advance
    return await advance(world, message.run, arrivalOf(message));
  } catch (error) {
    if (error instanceof Again) throw error;
    if (error instanceof LedgerMoved) throw new Again(error.message, 1);
    if (error instanceof AnswerLost) throw new Again(error.message, 1, 'unavailable');
    const problem = problemOf(error);
    if (isPermanent(problem) && 'run' in message) {
      const why = world.redactor.mask(problem.message);
      world.log.error('a job failed permanently', { run: message.run, code: problem.code, why });
      if (await failStep(world, message.run, { ...problem, message: why })) return;
    }
    const at = problem.details?.['at'];
    if (problem.code !== 'PROVIDER_AGAIN' || typeof at !== 'number') throw error;
    world.log.warn('control step was rate limited and will be retried', {
      ...('run' in message ? { run: message.run } : { look: message.look, repository: message.group }),
      code: problem.code,
      why: world.redactor.mask(problem.message),
    });
    throw new Again(problem.message, (at - world.clock.now()) / 1000);
  }
}

function arrivalOf(message: Exclude<ControlMessage, { format: 3 | 4 | 5 | 6 | 7 }>): Arrival | undefined {
  if (message.format === 1 || message.step === 'expired' || message.token === undefined || message.entered === undefined) return undefined;
  const { step, token, entered, execution } = message;
  return { step, token, entered, ...(execution === undefined ? {} : { execution }) };
}
