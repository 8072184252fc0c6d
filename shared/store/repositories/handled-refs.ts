import type { PullRequest, Repository } from '../../ports/code-host.ts';
import { always, type Key, type Table } from '../../ports/table.ts';
import { repositoryPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

/**
 * What was last handled of a default branch or pull request, stored as `REPO#<id>` / `REF#<scope>`. It only saves work: without it, the sweep
 * looks at the runs.
 */
export interface HandledRef {
  /** See {@link branchState} and {@link pullRequestState}. */
  readonly state?: string;
  /** Fingerprint of the policy's rules for pull requests at that time. */
  readonly rules?: string;
  /** That policy had `previews` or `paths`. */
  readonly limited?: boolean;
  /** The sweep handled this state, so its webhook may still arrive. */
  readonly recovered?: boolean;
  /** The code host's time of the last change that the sweep has compared with the runs, epoch ms. */
  readonly compared?: number;
  /** When a sweep first found a state that was not handled, epoch ms. */
  readonly noticed?: number;
}

export const branchState = ({ defaultBranch }: Repository, commit: string): string => `${commit} ${defaultBranch}`;

export const closedState = 'closed';

/** Includes whether the pull request targets the default branch, which decides whether it has a merge preview. */
export const pullRequestState = (
  { defaultBranch }: Repository,
  { open, head, base = defaultBranch }: PullRequest,
): string => (open ? `${head.sha} ${base === defaultBranch ? 'default' : 'other'}` : closedState);

const prefix = 'REF#';
const refKey = (repository: string, scope: string): Key => ({
  pk: repositoryPartition(repository),
  sk: `${prefix}${scope}`,
});

export const readHandledRef = async (table: Table, repository: string, scope: string): Promise<HandledRef> =>
  ((await table.get(refKey(repository, scope))) as HandledRef | undefined) ?? {};

/** By scope name. */
export async function readHandledRefs(table: Table, repository: string): Promise<ReadonlyMap<string, HandledRef>> {
  return new Map(
    (await table.query(repositoryPartition(repository), prefix)).map((item) => [
      item.sk.slice(prefix.length),
      item as HandledRef,
    ]),
  );
}

export async function updateHandledRef(
  writer: Writer,
  repository: string,
  scope: string,
  set: HandledRef,
  remove: readonly (keyof HandledRef)[] = [],
): Promise<void> {
  await write(writer, refKey(repository, scope), { set: { format: 1, ...set }, remove }, always);
}

export async function forgetHandledRef(writer: Writer, repository: string, scope: string): Promise<void> {
  await write(writer, refKey(repository, scope), { delete: true }, always);
}
