import { maxListedRuns, recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import type { Page } from './page.ts';

/** A commit as Lockkeeper's sentences write it, unless it ends a name such as `“Subject” (#2, kim, 1f0e3da)`. */
const shortHash = /\b(?:commit )?([0-9a-f]{7})\b(?!\))/g;

/** Puts its subject beside each commit of a recent run that the sentences name, such as those on a hold. */
export async function withSubjects({ store, repository }: Page, texts: readonly string[]): Promise<string[]> {
  if (!texts.some((text) => text.match(shortHash))) return [...texts];
  const runs = await recentRuns(store.table, repository.id, maxListedRuns);
  const commits = runs.flatMap(({ settings }) => Object.entries(settings.commits ?? {}));
  return texts.map((text) =>
    text.replace(shortHash, (whole, hash: string) => {
      const subject = commits.find(([commit]) => commit.startsWith(hash))?.[1].subject;
      // Backticks would show a part of the subject as a command that Lockkeeper suggests.
      return subject === undefined ? whole : `“${subject.replaceAll('`', "'")}” (${hash})`;
    }),
  );
}
