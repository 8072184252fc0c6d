import type { Step, StepScope, Subject } from '../errors/advice.ts';
import { defaultPlanPath } from '../model/config/plan.ts';
import type { Mode } from '../model/run/mode.ts';
import { isRemoval } from '../model/run/purpose/purpose.ts';
import type { RunReport } from '../model/run/report.ts';
import { isDashboardRun, type Run } from '../model/run/run.ts';
import { protectedIn } from '../model/run/run-settings.ts';
import { mainScope, scopeOwner } from '../plan/scope.ts';

/** Where a message is read. `job` is the log, summary and comment of a CI job whose state is in PostgreSQL. */
export type Channel = 'terminal' | 'job' | 'comment' | 'check' | 'slack' | 'dashboard' | 'console' | 'notification';

/** The flags that select the state. A command without them would act on another one. */
export interface StateOptions {
  readonly installation?: string | undefined;
  readonly sim?: boolean | undefined;
  readonly local?: boolean | undefined;
  readonly stateDir?: string | undefined;
}

/** What a message is about. It fills in whatever a step leaves out. */
export interface Topic extends StepScope, Omit<Subject, 'name'> {
  /** Stands for `plan` if the reader may be in a folder where that path means another plan. */
  readonly planName?: string | undefined;
  /** The repository has other plans, on which a comment without `--plan` would act too. */
  readonly amongPlans?: boolean | undefined;
  /** The scope takes comments that name a line: on its open pull request, or on a merged one for the default branch. */
  readonly takesLineComments?: boolean | undefined;
  /** The merged pull request that shows the run's request. */
  readonly requestOn?: number | undefined;
  /** The lines that are known to be stacks. */
  readonly stacks?: readonly string[] | undefined;
  /** A dashboard checkbox started the run, and only that starts it again. */
  readonly isDashboardRun?: boolean | undefined;
  /** The policy protects an environment that the run writes to. */
  readonly isProtected?: boolean | undefined;
  readonly isAwaiting?: boolean | undefined;
  readonly isMergePreview?: boolean | undefined;
  /** The dashboard has a checkbox that approves the run's request. */
  readonly isOnDashboard?: boolean | undefined;
  /** The command that the reader ran, by name. */
  readonly command?: string | undefined;
}

/** Where to paste a command for an environment, after "into". Undefined if the workflow has no such job. */
export type CiForm = (environment: string) => string | undefined;

/** Who reads a message, where, and about what. */
export interface Reader extends Topic, StateOptions {
  readonly channel: Channel;
  readonly mode: Mode;
  readonly form?: CiForm | undefined;
  /** The command has PostgreSQL's review role, so its run is in no shared state. A job keeps nothing of it. */
  readonly hasReviewRole?: boolean | undefined;
  /** The installation hosts a console. */
  readonly hasConsole?: boolean | undefined;
  /** The label of the button that takes the step, if the page shows this reader one. */
  readonly buttonFor?: ((step: Step, reader: Reader) => string | undefined) | undefined;
  /** Undefined if many people read it. */
  readonly isApprover?: boolean | undefined;
}

/** For text that is written before its reader is known, such as a log entry or the reference. */
export const anyReader: Reader = { channel: 'terminal', mode: 'folder' };

interface Host {
  readonly mode: Mode;
  readonly installation?: string | undefined;
  readonly consoleUrl?: string | undefined;
}

/** For a reply or a message that a job writes at once. A local job does not know the flags of its state, so its command spells instead. */
export const readerAt = ({ mode, installation, consoleUrl }: Host, channel: Channel, topic: Topic = {}): Reader => ({
  ...topic,
  channel,
  mode,
  installation,
  hasConsole: consoleUrl !== undefined,
});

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

/** What the messages of a run are about. */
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
