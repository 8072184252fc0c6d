/** Turns a button into a request for the controller. The console itself writes no decision, hold or run. */
import { type ConsoleAction, consoleAction } from '../../events/console-request.ts';
import { codedError, usageError } from '../../shared/errors/error.ts';
import { shortDigest } from '../../shared/render/text/approval/approval-text.ts';
import { findPlan } from '../../shared/store/approvals/find-plan.ts';
import { findRun } from '../../shared/store/runs/find-run.ts';
import type { HostedActions } from '../web-app/model/hosted.ts';
import type { Actions } from '../web-app/model/views.ts';
import { findRelease, fullDigest, required } from '../web-app/routes.ts';
import type { Access } from './viewer.ts';

/** @param reason the request's body. */
type ToAction = (access: Access, query: URLSearchParams, reason: string) => ConsoleAction | Promise<ConsoleAction>;

type ActionName = Exclude<keyof (Actions & HostedActions), 'open-drift' | 'sign-out'>;

const decision =
  (verb: 'approve' | 'reject'): ToAction =>
  async ({ ports, repository }, query, reason) => {
    const { digest, approvalRequests } = await findPlan(ports, repository.id, fullDigest(query));
    // A page that has slept must not decide on a later request for the same plan.
    const [run, q] = [required(query, 'run'), Number(required(query, 'q'))];
    if (approvalRequests.some((request) => request.run === run && request.q === q))
      return { verb, run, q, digest, ...(reason && { reason }) };
    throw codedError(
      'QUESTION_UNKNOWN',
      `Plan ${shortDigest(digest)} has no such approval request.`,
      'Reload the page.',
    );
  };

const actions: Readonly<Record<ActionName, ToAction>> = {
  approve: decision('approve'),
  reject: decision('reject'),
  hold: (_access, query, reason) => ({ verb: 'hold', environment: required(query, 'environment'), reason }),
  unhold: (_access, query) => ({
    verb: 'unhold',
    environment: required(query, 'environment'),
    hold: required(query, 'hold'),
  }),
  async hotfix({ ports, repository }, query, reason) {
    return { verb: 'hotfix', run: (await findRun(ports, repository.id, required(query, 'run'))).id, reason };
  },
  async rollback({ ports, repository }, query) {
    const run = await findRelease({ store: ports, repository }, required(query, 'run'));
    return { verb: 'rollback', environment: run.environment, plan: run.plan.name, of: run.id };
  },
};

export const isActionName = (name: string): name is ActionName => Object.hasOwn(actions, name);

/** @throws LockkeeperError USAGE, NOT_FOUND, QUESTION_UNKNOWN */
export async function actionOf(name: ActionName, ...request: Parameters<ToAction>): Promise<ConsoleAction> {
  const { data, error } = consoleAction.safeParse(await actions[name](...request));
  if (data) return data;
  throw usageError(`The ${String(error.issues[0]?.path[0])} is too long.`, 'Nothing was recorded.');
}
