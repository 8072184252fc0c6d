import { type ConsoleAction, type ConsoleAnswer, consoleRequest } from '../../../events/console-request.ts';
import { recordAction } from '../../../functions/console/submit.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import { deliveryKey } from '../../../shared/table/keys.ts';
import { type Harness, repository as usual } from './harness.ts';

type ConsoleHarness = Pick<Harness, 'world' | 'memory' | 'queues' | 'clock' | 'quiet'>;

/** Records an action as the console does, bypassing fault injection. The function that it returns reads the answer. */
export async function sendFromConsole(
  harness: ConsoleHarness,
  login: string,
  action: ConsoleAction,
  repository: Repository = usual,
): Promise<() => Promise<ConsoleAnswer | undefined>> {
  const ports = { ...harness.world(), table: harness.memory.table, queues: harness.queues.queues };
  harness.clock.advance(1000);
  const id = await recordAction(ports, { login, repository, action }, ports.ids.fresh());
  return async () => consoleRequest.parse(await ports.table.get(deliveryKey(id))).answer;
}

export async function actInConsole(...given: Parameters<typeof sendFromConsole>): Promise<ConsoleAnswer | undefined> {
  const answer = await sendFromConsole(...given);
  await given[0].quiet();
  return answer();
}
