/** What the messages of a run are about. */

import { defaultPlanPath } from '../model/config/plan.ts';
import { isRemoval } from '../model/run/purpose/run-kind.ts';
import type { RunReport } from '../model/run/report.ts';
import { isDashboardRun, type Run } from '../model/run/run.ts';
import { protectedIn } from '../model/run/run-settings.ts';
import { mainScope, scopeOwner } from '../plan/scope.ts';
import type { Topic } from './reader.ts';

interface Plans {
  /** The repository is known to have other plans. */
  readonly amongPlans?: boolean | undefined;
  /** The run was started on a user's machine or in their CI. */
  readonly isLocal: boolean;
}

/** A removal does not know whether there are other plans. Locally, `main` may be the name of any file. */
function planTopic({ kind, plan }: Pick<Run, 'kind' | 'plan'>, { amongPlans, isLocal }: Plans): Topic {
  const needsName = amongPlans || (isRemoval(kind) && (!isLocal || plan.path === defaultPlanPath));
  return {
    plan: plan.path,
    planName: needsName ? plan.name : undefined,
    amongPlans: amongPlans || kind !== 'apply',
  };
}

/** Only an apply shows that its pull request is open. */
const takesLineComments = ({ kind, scope, pullRequest }: Pick<Run, 'kind' | 'scope' | 'pullRequest'>): boolean =>
  pullRequest === undefined ? scope === mainScope && kind !== 'plan' : kind === 'apply';

export function topicOfRun(run: Run): Topic {
  const { id, environment, pullRequest, branch, approval, settings, request } = run;
  return {
    environment,
    pullRequest,
    branch,
    ...planTopic(run, { amongPlans: settings.amongPlans, isLocal: request.options.localUser !== undefined }),
    run: id,
    digest: approval.request?.digest,
    takesLineComments: takesLineComments(run),
    isDashboardRun: isDashboardRun(run),
    isProtected: protectedIn(settings).length > 0,
  };
}

/** Older reports do not name the default branch. Without `plans`, commands name the plan by its path. */
export function topicOfReport(report: RunReport, plans?: Plans): Topic {
  const { environment, pullRequest, run, approvalRequest } = report;
  const owner = scopeOwner(report.scope);
  const branch = typeof owner === 'object' && 'branch' in owner ? owner.branch : report.branch;
  return {
    environment,
    pullRequest,
    ...(branch !== undefined && { branch }),
    ...(plans ? planTopic(report, plans) : { plan: report.plan.path }),
    run,
    digest: approvalRequest?.digest,
    takesLineComments: takesLineComments(report),
    isDashboardRun: report.dashboardRequest !== undefined,
    isProtected: report.protected,
    isAwaiting: report.status === 'awaiting',
    isMergePreview: report.review !== undefined,
    // A rollback shows its request wherever it was asked for.
    requestOn: report.rollback ? undefined : report.commits?.[report.commit]?.pullRequest,
  };
}
