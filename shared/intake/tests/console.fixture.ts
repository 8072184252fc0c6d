import type { ConsoleAction } from '../../../events/console-request.ts';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { approvalRequestOf } from '../../../test/support/harness/stored-run.ts';
import type { Run } from '../../model/run/run.ts';

export const withConsole = { approval_channels: ['console', 'aws', 'comment'] };

export const ask = (harness: Harness, commit = 'one'): Promise<Run> =>
  runAwaitingApproval(harness, [{ id: 'a', things: { x: commit } }], commit);

export function decisionOn(run: Run, verb: 'approve' | 'reject', reason?: string): ConsoleAction {
  const { q, digest } = approvalRequestOf(run);
  return { verb, run: run.id, q, digest, ...(reason && { reason }) };
}
