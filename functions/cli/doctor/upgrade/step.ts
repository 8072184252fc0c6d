import type { Advice } from '../../../../shared/errors/advice.ts';
import type { Cause, Team } from './team.ts';

/** One thing to do or to check for an upgrade. `doctor` lists it, and the upgrade guide's tables are made from it. */
export interface UpgradeStep {
  /** Scripts match on it, so keep it stable. */
  readonly id: string;
  /** For the guide: the teams that need it, as words after "If you have". */
  readonly concerns: string;
  readonly cause: (team: Team) => Cause;
  /** The cause is gone once the step is done. Such a step is listed whatever version the team comes from. */
  readonly isVerifiable?: true;
  /** Skipping it can release an unwanted change, so it is also listed if the team only may come from before it. */
  readonly guardsRelease?: true;
  /** `doctor` gives an `init` step the team's own CI host, and asks for a source while the workflow pins an earlier version. */
  readonly advice: Advice;
  /** The section of the manual that explains it. */
  readonly page?: string;
}
