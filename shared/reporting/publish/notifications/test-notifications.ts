import type { TestedReceiver } from '../../../../events/notify-test.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { NotifyEntry } from '../../../model/config/notify.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { distinctReceivers, notifyEntriesOf, notifySecretsEnvironment, receiverName } from '../../../policy/notify.ts';
import { assertKnownEnvironment } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { testNotice } from '../../../render/notice.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { eventIdOf } from './announce.ts';
import { type PostPorts, postNotification } from './post-notification.ts';

export interface NotifyTest {
  readonly repository: Repository;
  readonly policy: Policy;
  /** Only this environment's receivers. Default: all. */
  readonly environment?: string | undefined;
  /** The same when the test is repeated after a crash. */
  readonly start: string;
}

/** The environment whose settings a check of this entry uses, if the user names none. */
export const environmentToTest = ({ environments = [notifySecretsEnvironment] }: NotifyEntry): string =>
  environments.includes(notifySecretsEnvironment) ? notifySecretsEnvironment : (environments[0] as string);

/** Sends each receiver a test, without the outbox: the user waits for the answer. */
export function testNotifications(
  ports: PostPorts,
  { repository, policy, environment, start }: NotifyTest,
): Promise<TestedReceiver[]> {
  if (environment !== undefined) assertKnownEnvironment(policy, environment);
  const { id, owner, name } = repository;
  const type = 'notification.test';
  const detail = { id: eventIdOf(type, [start]), repository: { id, owner, name } };
  const message = { event: { type, detail }, timestamp: isoNow(ports.clock), notice: testNotice(repository) };
  return Promise.all(
    distinctReceivers(notifyEntriesOf(policy, environment)).map(async (entry) => {
      const sender = { repository, policy, environment: environment ?? environmentToTest(entry) };
      const failure = await postNotification(ports, sender, entry, message);
      return { receiver: receiverName(entry), ...definedFields({ why: failure?.why }) };
    }),
  );
}
