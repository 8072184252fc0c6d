/** Names commits by their subjects, where a sentence or a value has only a hash. */
import { maxListedRuns, recentRuns } from '../../../shared/store/runs/latest-runs.ts';
import type { State } from '../../queries/reader.ts';
import type { ChangeView } from '../model/views.ts';

/** Knows the commits of the latest runs. */
async function namer({ store, repository }: State): Promise<(hash: string) => string | undefined> {
  const runs = await recentRuns(store.table, repository.id, maxListedRuns);
  const commits = runs.flatMap(({ settings }) => Object.entries(settings.commits ?? {}));
  return (hash) => {
    const subject = commits.find(([commit]) => commit.startsWith(hash))?.[1].subject;
    // Backticks would show a part of the subject as a command that Lockkeeper suggests.
    return subject && `“${subject.replaceAll('`', "'")}” (${hash.slice(0, 7)})`;
  };
}

/** A commit as Lockkeeper's sentences write it, unless it ends a name such as `“Subject” (#2, kim, 1f0e3da)`. */
const shortHash = /\b(?:commit )?([0-9a-f]{7})\b(?!\))/g;

export async function withSubjects(state: State, texts: readonly string[]): Promise<string[]> {
  if (!texts.some((text) => text.match(shortHash))) return [...texts];
  const nameOf = await namer(state);
  return texts.map((text) => text.replace(shortHash, (whole, hash: string) => nameOf(hash) ?? whole));
}

const isHash = (value: string): boolean => /^"[0-9a-f]{40}"$/.test(value);

/** For a value that is a whole commit hash, such as that of a promoted deployment. */
export async function withNamedValues(state: State, changes: readonly ChangeView[]): Promise<readonly ChangeView[]> {
  if (!changes.some(({ fields }) => fields.some(({ after }) => isHash(after)))) return changes;
  const nameOf = await namer(state);
  const named = (value: string): string => (isHash(value) && nameOf(value.slice(1, -1))) || value;
  return changes.map((change) => ({
    ...change,
    fields: change.fields.map((field) => ({ ...field, before: named(field.before), after: named(field.after) })),
  }));
}
