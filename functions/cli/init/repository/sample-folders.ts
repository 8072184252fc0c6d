/** Folders whose names suggest that what they hold is not released. */

import { posix } from 'node:path';
import type { Repository } from '../../../../shared/iac/definition/detection.ts';
import { type Answers, type Doubt, listOf, yesOrNo } from '../model/doubts.ts';

const sampleName = /^_?(examples?|samples?|templates?|fixtures?|testdata|tests|skeletons?|boilerplates?)$/i;

/** The outermost such folder on a path, below the one that `init` runs in. */
export function sampleFolderOf({ start }: Pick<Repository, 'start'>, path: string): string | undefined {
  const parts = posix.relative(start, path).split('/');
  const at = parts.findIndex((part) => sampleName.test(part));
  return at < 0 ? undefined : posix.join(start, ...parts.slice(0, at + 1));
}

const subjectOf = (kind: string, folder: string): string => `${kind} in ${folder}`;

/** Keeps the paths outside such folders and those that the user says are released, with a doubt for each other folder. */
export function withoutSamples(
  files: Pick<Repository, 'start'>,
  kind: 'stacks' | 'packages',
  paths: readonly string[],
  { settled }: Answers,
): { readonly kept: ReadonlySet<string>; readonly doubts: readonly Doubt[] } {
  const kept = new Set<string>();
  const doubts: Doubt[] = [];
  for (const [folder, own] of Map.groupBy(new Set(paths), (path) => sampleFolderOf(files, path))) {
    const answer = folder === undefined ? 'yes' : settled?.get(subjectOf(kind, folder));
    if (answer === 'yes') for (const path of own) kept.add(path);
    if (answer !== undefined || folder === undefined) continue;
    doubts.push({
      saw: `No line was written for ${listOf(own)}: the ${kind} in ${folder} may be samples.`,
      remedy: 'If you release them, add their lines, or delete this plan and run the command again in a terminal.',
      query: yesOrNo(`Do you release the ${kind} in ${folder}?`, subjectOf(kind, folder)),
    });
  }
  return { kept, doubts };
}
