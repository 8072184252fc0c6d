import {
  type ConsoleAction,
  type ConsoleAnswer,
  type ConsoleRequest,
  consoleRequest,
} from '../../../events/console-request.ts';
import { hintOf } from '../../advice/problem.ts';
import { type Reader, readerAt } from '../../advice/reader.ts';
import { codedError, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Run } from '../../model/run/run.ts';
import { findTakeover, takeoverText } from '../../reporting/status/taken-over.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { assertNotMoved } from '../../store/moves/move-mark.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { findRun } from '../../store/runs/find-run.ts';
import { deliveryKey } from '../../table/keys.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../requests/change-holds.ts';
import { findOnCodeHost } from '../requests/find-repository.ts';
import { answerOf } from '../requests/hold-command.ts';
import { isServed } from '../requests/is-served.ts';
import { recordHotfix } from '../requests/record-hotfix.ts';
import { rollbackStartedTexts, startRollback } from '../requests/start-rollback.ts';
import { unlessTransient } from '../requests/transient.ts';
import { answerConsoleRequest } from './answer.ts';
import { type ConsoleOrigin, decideInConsole } from './console-decision.ts';

/**
 * Authorizes and performs what a user asked for in the console, and stores the answer (P6). The console vouches only for the login.
 * Safe to repeat. Transient errors retry the message.
 */
export async function consoleStep(ports: Ports, id: string): Promise<void> {
  const item = await ports.table.get(deliveryKey(id));
  if (!item) return ports.log.warn('the message refers to an unknown record', { run: id });
  const request = consoleRequest.parse(item);
  if (request.status !== 'recorded') return;
  const reader = consoleReader(ports, request.action);
  let answer: ConsoleAnswer;
  try {
    answer = ports.redactor.maskJson(await perform(ports, await originOf(ports, request), request.action, reader));
  } catch (error) {
    const problem = maskProblem(ports, unlessTransient(error));
    const { code, message } = problem;
    ports.log.info('refused a console request', { delivery: id, code });
    answer = { problem: { code, message, ...definedFields({ hint: hintOf(problem, reader) || undefined }) } };
  }
  await answerConsoleRequest(ports, id, 'done', answer);
}

const consoleReader = (ports: Ports, action: ConsoleAction): Reader =>
  readerAt(ports, 'console', 'run' in action ? { run: action.run } : { environment: action.environment });

async function originOf(ports: Ports, { id, receivedAt, login, ...request }: ConsoleRequest): Promise<ConsoleOrigin> {
  const repository = await findOnCodeHost(ports, request.repository);
  if (!repository || !(await isServed(ports, repository)))
    throw codedError('NOT_FOUND', 'This installation no longer serves the repository.');
  await assertNotMoved(ports.table, repository.id);
  const policy = await loadPolicy(ports, repository);
  return { id, receivedAt, repository, policy, person: { name: login, through: 'console' } };
}

async function perform(
  ports: Ports,
  origin: ConsoleOrigin,
  action: ConsoleAction,
  reader: Reader,
): Promise<ConsoleAnswer> {
  if ('digest' in action) return { texts: [await decideInConsole(ports, origin, action)] };
  const { repository, policy, person, id: start, receivedAt: at } = origin;
  if (action.verb === 'hotfix') {
    const waiting = await findRun(ports, repository.id, action.run);
    await assertNotTakenOver(ports, waiting, start);
    const run = await recordHotfix(ports, policy, waiting, { person, reason: action.reason, at, start });
    return { texts: ['The hotfix was recorded. It skips no approval.'], run };
  }
  const { environment } = action;
  const place = { repository, policy, environment };
  switch (action.verb) {
    case 'hold':
      return {
        texts: answerOf(await holdAndAnnounce(ports, place, { person, start, reason: action.reason }), reader).texts,
      };
    case 'unhold': {
      const vote = await voteAndAnnounce(ports, place, { person, at, covers: ({ id }) => id === action.hold });
      return { texts: answerOf(vote, reader).texts };
    }
    case 'rollback': {
      const { id, run } = await startRollback(ports, place, { person, start }, { plan: action.plan, of: action.of });
      return { texts: rollbackStartedTexts(place, action.plan, run.commit), run: id };
    }
  }
}

/** An old link still shows the run that was held back. A second hotfix would replace the first, and drop its approvals. */
async function assertNotTakenOver({ table }: Ports, run: Run, start: string): Promise<void> {
  const other = await findTakeover(table, run);
  if (!other || other.approval.hotfixes?.some((hotfix) => hotfix.start === start)) return;
  throw usageError(takeoverText(other), 'No hotfix was recorded. Reload the page to open that run.');
}
