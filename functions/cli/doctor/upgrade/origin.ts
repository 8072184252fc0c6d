/** Which version a team upgrades from. */

import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { isBefore, isEarlierVersion } from '../../../../shared/runtime/version.ts';
import type { Edition } from '../../init/ci/checksum.ts';
import { editionsAt, type Workflow } from '../workflow.ts';
import type { Team } from './team.ts';

export interface Origin {
  readonly version: string;
  /** The evidence, as a sentence. Absent if the user gave the version. */
  readonly evidence?: string;
  /** The evidence gives only an upper bound. */
  readonly mayBeOlder?: true;
}

/** The last version whose runs do not record it. */
const lastUnrecorded = '0.3.0';

const versionOfRun = ({ createdBy }: Run): string => createdBy ?? lastUnrecorded;
const versionOfEdition = ({ pinnedVersion, writtenBy }: Edition): string | undefined => pinnedVersion ?? writtenBy;
const oldestFirst = (one: string, other: string): number => (isBefore(one, other) ? -1 : 1);

/** Undefined if nothing shows an earlier version. A state that was read outranks the workflow's header, which a team may keep for years. */
export function originOf({
  deployedVersion,
  hasFirstFolder,
  runs,
  workflow,
  earlierWorkflows,
}: Team): Origin | undefined {
  if (isEarlierVersion(deployedVersion))
    return { version: deployedVersion, evidence: `The installation runs ${deployedVersion}.` };
  if (hasFirstFolder) return { version: '0.1.0', evidence: 'The state folder is from 0.1.0.' };
  if (isEarlierVersion(workflow?.pinnedVersion))
    return { version: workflow.pinnedVersion, evidence: `${workflow.path} pins ${workflow.pinnedVersion}.` };
  const releases = liveReleases(runs);
  const [oldest] = releases.toSorted((one, other) => oldestFirst(versionOfRun(one), versionOfRun(other)));
  if (oldest && !isEarlierVersion(versionOfRun(oldest))) return undefined;
  if (oldest?.createdBy)
    return {
      version: oldest.createdBy,
      evidence: `The last release to ${oldest.environment} used ${oldest.createdBy}.`,
    };
  const editions = [...earlierWorkflows, ...(workflow ? [workflow] : [])];
  const [version] = editions.map(versionOfEdition).filter(isEarlierVersion).toSorted(oldestFirst);
  if (version) return { version, evidence: `${workflow?.path} comes from ${version}.` };
  if (!oldest) return undefined;
  const evidence = `The last release to ${oldest.environment} used ${lastUnrecorded} or an earlier version.`;
  return { version: lastUnrecorded, evidence, mayBeOlder: true };
}

/** The workflow of each live release that an earlier version made. Without such releases, the committed ones that it wrote. */
export async function findEarlierWorkflows(cwd: string, workflow: Workflow, runs: readonly Run[]): Promise<Edition[]> {
  const releases = liveReleases(runs);
  const commits = releases.filter((run) => isEarlierVersion(versionOfRun(run))).map(({ commit }) => commit);
  if (releases.length > 0) return editionsAt(cwd, workflow, commits);
  const committed = await editionsAt(cwd, workflow, ['HEAD', 'refs/remotes/origin/HEAD']);
  return committed.filter((edition) => isEarlierVersion(versionOfEdition(edition)));
}

/** A commit does not tell its version, so it counts as earlier while it is the one that the earlier version ran. */
export function pinsEarlierVersion({ workflow, earlierWorkflows }: Team): boolean {
  if (!workflow) return false;
  if (workflow.pinnedVersion !== undefined) return isEarlierVersion(workflow.pinnedVersion);
  if (earlierWorkflows.length === 0) return isEarlierVersion(workflow.writtenBy);
  return earlierWorkflows.some(({ pin }) => pin === workflow.pin);
}

/** The last finished release of each plan to each environment, so that steps stay listed until the new version has released to all. */
function liveReleases(runs: readonly Run[]): Run[] {
  const releases = runs.filter((run) => traitsOf(run).releasesCommit);
  const finished = releases.filter(({ outcome }) => outcome === 'complete' || outcome === 'partial');
  const groups = Map.groupBy(finished, ({ plan, environment }) => `${plan.name} ${environment}`);
  const live = [...groups.values()].map((group) => group[0] as Run);
  return live.length > 0 ? live : releases.filter(({ phase }) => phase === 'awaiting');
}
