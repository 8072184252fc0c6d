import { type ConsoleAction, type ConsoleRequest, consoleRequest } from '../../events/console-request.ts';
import { controlFormat } from '../../events/control/control-format.ts';
import type { Code } from '../../shared/errors/codes.ts';
import { LockkeeperError } from '../../shared/errors/error.ts';
import { sha256 } from '../../shared/json/sha256.ts';
import { maskUrlPasswords } from '../../shared/redact/url-passwords.ts';
import { consoleRequestIdOf, deliveryKey } from '../../shared/table/keys.ts';
import { epochSeconds, isoTime } from '../../shared/time/timestamps.ts';
import { putOnce, type RecordPorts } from '../recording/put-once.ts';
import type { ActionResult } from '../web-app/model/views.ts';
import { type Access, Refusal } from './viewer.ts';

const keptSeconds = 7 * 24 * 3600;
/** Leaves time to answer within the function's timeout. */
const waitMs = 12_000;
const pollMs = 250;

/**
 * Stores the action, then queues it (P6). After a crash between the two steps, the sweep queues it.
 * @param click the browser's id of the click. A repetition is stored once.
 * @returns the request's id.
 */
export async function recordAction(
  ports: RecordPorts,
  { login, repository, action }: Pick<ConsoleRequest, 'login' | 'repository' | 'action'>,
  click: string,
): Promise<string> {
  const id = consoleRequestIdOf(sha256(JSON.stringify([login, repository.id, click, action])).slice(0, 32));
  const now = ports.clock.now();
  await putOnce(ports.table, deliveryKey(id), {
    format: 1,
    kind: 'console',
    id,
    login,
    repository,
    action:
      'reason' in action && action.reason
        ? { ...action, reason: maskUrlPasswords(action.reason).slice(0, 1000).toWellFormed() }
        : action,
    status: 'recorded',
    receivedAt: isoTime(now),
    since: isoTime(now),
    writeId: ports.ids.fresh(),
    ttl: epochSeconds(now) + keptSeconds,
  } satisfies ConsoleRequest);
  await ports.queues.control({ format: controlFormat.wake, run: id, group: repository.id });
  return id;
}

/** Hands the action to the controller and waits for its answer. @throws LockkeeperError with the controller's refusal. */
export async function submit(access: Access, action: ConsoleAction, click: string): Promise<ActionResult> {
  const { ports, person, repository } = access;
  const fields = { login: person.name, repository: repository.id, verb: action.verb };
  ports.log.info('console request', fields);
  const answer = await recordAction(ports, { login: person.name, repository, action }, click)
    .then((id) => awaitAnswer(access, id))
    .catch((error: unknown) => {
      ports.log.error('lost track of a console request', { ...fields, error });
      throw new Refusal(
        503,
        'Your request may have been recorded.',
        'It can take effect later. Reload the page to check.',
      );
    });
  if (!answer)
    return {
      text: 'Your request is queued and has not been checked yet. Reload the page to see its result.',
      tone: 'warn',
    };
  if ('problem' in answer) {
    const { code, message, hint } = answer.problem;
    throw new LockkeeperError({ code: code as Code, message, ...(hint && { hint }) });
  }
  return { text: answer.texts.join(' '), tone: 'good', ...(answer.run && { run: answer.run }) };
}

async function awaitAnswer({ ports }: Access, id: string): Promise<ConsoleRequest['answer']> {
  const until = ports.clock.now() + waitMs;
  for (;;) {
    const { answer } = consoleRequest.parse(await ports.table.get(deliveryKey(id)));
    if (answer || ports.clock.now() >= until) return answer;
    await ports.clock.sleep(pollMs);
  }
}
