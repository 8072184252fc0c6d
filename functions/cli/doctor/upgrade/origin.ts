/** Which version a team upgrades from. */

import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { productVersion } from '../../../../shared/runtime/version.ts';
import type { Team } from './team.ts';

export interface Origin {
  readonly version: string;
  /** The evidence, as a sentence. Absent if the user gave the version. */
  readonly evidence?: string;
  /** The evidence gives only an upper bound. */
  readonly mayBeOlder?: true;
}

export const isBefore = (one: string, other: string): boolean =>
  one.replace(/-.*/, '').localeCompare(other, 'en', { numeric: true }) < 0;

/** The last version whose runs do not record it. */
const lastUnrecorded = '0.3.0';

/** Undefined if nothing shows an earlier version. A state that was read outranks the workflow, which a team may keep for years. */
export function originOf({ deployedVersion, hasFirstFolder, runs, workflow }: Team): Origin | undefined {
  if (deployedVersion !== undefined && isBefore(deployedVersion, productVersion))
    return { version: deployedVersion, evidence: `The installation runs ${deployedVersion}.` };
  if (hasFirstFolder) return { version: '0.1.0', evidence: 'The state folder is from 0.1.0.' };
  const written = workflow?.writtenBy;
  const ofWorkflow: Origin | undefined =
    written !== undefined && isBefore(written, productVersion)
      ? { version: written, evidence: `${workflow?.path} was written by ${written}.` }
      : undefined;
  const [oldest] = liveReleases(runs).toSorted((one, other) => (isBefore(versionOf(one), versionOf(other)) ? -1 : 1));
  if (!oldest) return ofWorkflow;
  const version = versionOf(oldest);
  if (!isBefore(version, productVersion)) return undefined;
  if (oldest.createdBy) return { version, evidence: `The last release to ${oldest.environment} used ${version}.` };
  if (ofWorkflow && isBefore(ofWorkflow.version, version)) return ofWorkflow;
  const evidence = `The last release to ${oldest.environment} used ${version} or an earlier version.`;
  return { version, evidence, mayBeOlder: true };
}

const versionOf = ({ createdBy }: Run): string => createdBy ?? lastUnrecorded;

/** The last finished release of each plan to each environment. Steps thus stay listed until the new version has released to all. */
function liveReleases(runs: readonly Run[]): Run[] {
  const releases = runs.filter((run) => traitsOf(run).releasesCommit);
  return [...Map.groupBy(releases, ({ plan, environment }) => `${plan.name} ${environment}`).values()].map(
    (group) => group.find(({ outcome }) => outcome === 'complete') ?? (group[0] as Run),
  );
}
