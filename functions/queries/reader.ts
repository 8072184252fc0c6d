/** The user of a command, as the reader of its advice. */

import { posix } from 'node:path';
import { type CiForm, type Reader, type Topic, topicOfReport, topicOfRun } from '../../shared/advice/reader.ts';
import { defaultPlanPath } from '../../shared/model/config/plan.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import type { Run } from '../../shared/model/run/run.ts';
import type { Repository } from '../../shared/ports/code-host.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import { stacksOf } from '../../shared/render/text/values-hint.ts';
import type { BasePorts } from '../../shared/runtime/ports.ts';

/** The flags that an advised command must repeat to act on the same state, and the arguments that it can take over. */
export interface HintFlags {
  readonly sim: boolean;
  readonly stateDir: string;
  readonly installation?: string;
  readonly local: boolean;
  readonly env?: string;
  readonly branch?: string;
  readonly pr?: number;
  readonly plan?: string;
  readonly command?: string;
  readonly run?: string;
  readonly line?: string;
  readonly digest?: string;
  readonly unmanaged?: boolean;
  /** The value of `--plan` in suggested commands, by the path that `plan` would have. */
  readonly planWords?: ReadonlyMap<string, string>;
  /** Set if the state is in PostgreSQL: the command runs in a CI job, where another job approves, or elsewhere. */
  readonly sharing?: 'job' | 'terminal' | undefined;
  /** Set in such a job, if the workflow has a form for commands. */
  readonly form?: CiForm | undefined;
  readonly hasReviewRole?: boolean | undefined;
  /** Set by a front end that is not the command line. */
  readonly reader?: Pick<Reader, 'channel' | 'hasConsole' | 'buttonFor'> | undefined;
}

/** The report's scope wins over the flags, because the user may be on another branch. A typed `--plan` wins, because it may name a plan that left the policy. */
export function readerOf(given: HintFlags, report?: RunReport): Reader {
  const { sim, local, stateDir, installation, sharing, form, command, hasReviewRole } = given;
  const { env, pr, branch, plan, run, line, digest } = given;
  const typedPlan = { plan: plan && (given.planWords?.get(posix.normalize(plan)) ?? plan) };
  const typed: Reader = {
    channel: sharing === 'job' ? 'job' : 'terminal',
    mode: installation === undefined ? (sharing ? 'postgres' : 'folder') : 'installation',
    ...given.reader,
    ...{ sim, local, stateDir, installation, form, command },
    ...(hasReviewRole && { hasReviewRole }),
    ...{ environment: env, pullRequest: pr, branch, ...typedPlan, run, line, digest },
  };
  if (!report) return typed;
  const namesRun = run !== undefined || digest !== undefined || command === 'runs';
  const isPlanTyped = plan !== undefined && plan !== defaultPlanPath && !namesRun;
  return {
    ...typed,
    line: undefined,
    ...topicOfReport(report),
    stacks: stacksOf(report),
    ...(isPlanTyped && typedPlan),
    ...planOfRun(given, report),
  };
}

/** The reader of the advice in a run's log, which has no report to take the scope from. */
export const readerOfRun = (given: HintFlags, run: Run): Reader => ({
  ...readerOf(given),
  ...topicOfRun(run),
  ...planOfRun(given, run),
});

/** A run's path is from the repository root or from its own project folder, so only its name holds everywhere. */
const planOfRun = ({ planWords }: HintFlags, { plan }: Pick<Run, 'plan'>): Topic =>
  planWords && [...planWords.values()].includes(plan.name) ? { plan: plan.path, planName: plan.name } : {};

/** The ports through which commands access state. */
export type Store = BasePorts & { readonly objects: Objects };

export interface State {
  readonly store: Store;
  readonly repository: Repository;
}

/** The open state and the arguments of a read-only command. */
export interface View extends State {
  /** A run id or prefix. */
  readonly run?: string;
  /** A plan digest or prefix. */
  readonly digest?: string;
  /** The later digest for `diff`, or the line for `tool-output` and `unsaved-state`. */
  readonly other?: string;
  readonly full?: boolean;
  readonly output?: string;
  /** The flags to repeat in suggested commands. */
  readonly flags: HintFlags;
}
