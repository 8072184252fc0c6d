import type { CommandRecord } from '../../../events/command-record.ts';
import type { TestedReceiver } from '../../../events/notify-test.ts';
import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import { usageError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import { testNotifications } from '../../reporting/publish/notifications/test-notifications.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Actor } from '../../store/overrides/override.ts';

/** Carries out `doctor --send-test`, for a caller with write access. Only the controller shows that its role and network reach the receivers. */
export async function answerNotifyTest(
  ports: Ports,
  { repository, policy, by }: { readonly repository: Repository; readonly policy: Policy; readonly by: Actor },
  command: CommandRecord,
): Promise<TestedReceiver[]> {
  const { receivers } = ports;
  if (!receivers) throw usageError('A simulated installation sends no notifications.');
  await authorizeActor(ports, by, { repository, policy, environments: [] });
  return testNotifications({ ...ports, receivers }, { repository, policy, ...command.notifyTest, start: command.id });
}
