/** Whose each kind of item is, by its key. A test fails if code builds a key that has no entry here. */
import type { Key } from '../../ports/table.ts';
import { environmentOwner, type Owner, runOwner } from './owner.ts';

/** Gets the segments of the partition key and of the sort key that follow their kinds. Undefined for a malformed key. */
type Rule = (partition: readonly string[], sort: readonly string[]) => Owner | undefined;

/** For what holds no state of an environment. Each side goes on with a copy. */
const both: Rule = () => ({ is: 'both' });
const production: Rule = () => ({ is: 'production' });
const ofScope: Rule = (at) => (at.length === 4 ? environmentOwner(at[0], at[2]) : undefined);
const ofRun: Rule = (at) => (at.length === 1 ? runOwner(at[0]) : undefined);
const ofRunInSortKey: Rule = (_, [run]) => runOwner(run);
const ofEnvironmentInSortKey: Rule = ([repository], [, environment]) => environmentOwner(repository, environment);

/** By the kind of partition or, where one holds items of several owners, by `<partition>/<sort key>`. */
const rules: ReadonlyMap<string, Rule> = new Map(
  Object.entries<Rule>({
    SCOPE: ofScope,
    REVIEW: ofScope,
    ENV: (at) => (at.length === 2 ? environmentOwner(at[0], at[1]) : undefined),
    RUN: ofRun,
    EXEC: ofRun,
    'PLAN/QUESTION': ofRunInSortKey,
    'PLAN/DECISION': ofRunInSortKey,
    'PLAN/DIFF': ([digest]) => (digest ? { is: 'plan', digest } : undefined),
    'REPO/PREVIEW': ofEnvironmentInSortKey,
    'REPO/REF': both,
    'DASH/ROW': ofEnvironmentInSortKey,
    'DASH/ISSUE': production,
    'DASH/TICK': production,
    KEYS: both,
    MIGRATION: both,
    MOVED: both,
    NAME: both,
    NAMES: both,
    PROVIDER: both,
    REPOSITORIES: both,
    STATE: both,
    SWEEP: both,
    // If its holders can be read, split-claim.ts divides a claim instead.
    CLAIM: production,
    COMMAND: production,
    DELIVERY: production,
    OUTBOX: production,
    PARENT: production,
    WATCH: production,
  }),
);

/** The name of the key's entry in the table. Undefined for an unknown kind. */
export function kindOfItem({ pk, sk }: Key): string | undefined {
  const [[partition = ''], [sort = '']] = [pk.split('#', 1), sk.split('#', 1)];
  return [partition, `${partition}/${sort}`].find((kind) => rules.has(kind));
}

/** Undefined for an unknown kind or a malformed key. */
export const ownerOfItem = (key: Key): Owner | undefined =>
  rules.get(kindOfItem(key) ?? '')?.(key.pk.split('#').slice(1), key.sk.split('#').slice(1));
