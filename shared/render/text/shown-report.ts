import type { CommandContext } from '../../model/run/complete-commands.ts';
import type { Outlook } from '../../model/run/outlook.ts';
import type { RunReport } from '../../model/run/report.ts';

/** A report for display on GitHub or in Slack. */
export interface ShownReport extends RunReport {
  /** The installation name for suggested commands. A local run has none. */
  readonly installation?: string;
  /** The address of the installation's console, if it has one now. Never stored. */
  readonly consoleUrl?: string;
  /** Set for a run without an installation: the flags that select its state, for suggested commands. */
  readonly state?: Pick<CommandContext, 'sim' | 'local' | 'stateDir'>;
  /** The repository has other plans, on which a comment without `--plan` would act too. */
  readonly amongPlans?: true;
  /** Where the commit is in its chain now. */
  readonly outlook?: Outlook;
  /** The report of an approval request whose plan is now being applied. */
  readonly started?: true;
  /** The comment commands that its reader can post. Set by `qualifyReport`. */
  readonly comments?: 'run' | 'all' | 'merged';
}
