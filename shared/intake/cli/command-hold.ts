import type { CommandRecord } from '../../../events/command-record.ts';
import type { HoldAnswer } from '../../../events/hold-command.ts';
import { readerAt } from '../../advice/reader.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../requests/change-holds.ts';
import { answerOf } from '../requests/hold-command.ts';

/** Carries out `hold` or `unhold` for the CLI. */
export async function answerHoldCommand(
  ports: Ports,
  { repository, policy, by: person }: { readonly repository: Repository; readonly policy: Policy; readonly by: Person },
  { id, intent, environment, receivedAt: at, hold: { plan, commit, reason = '' } = {} }: CommandRecord,
): Promise<HoldAnswer> {
  const place = { repository, policy, environment };
  return answerOf(
    intent === 'hold'
      ? await holdAndAnnounce(ports, place, { person, start: id, plan, commit, reason })
      : await voteAndAnnounce(ports, place, { person, at, plan, covers: (hold) => hold.at <= at }),
    readerAt(ports, 'terminal', { environment }),
  );
}
