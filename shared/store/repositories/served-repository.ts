import type { Repository } from '../../ports/code-host.ts';
import type { Table } from '../../ports/table.ts';
import { repositoryNamesKey } from '../../table/keys.ts';

type AllowList = (repository: Repository) => boolean;

/** Whether the allow-list has this `owner/name` itself, and no wildcard or id that also matches. */
export const isListedByName = (allows: AllowList, repository: Repository): boolean =>
  allows(repository) && !allows({ ...repository, name: '' });

/** Whether the allow-list has a name under which the repository was served before. */
export async function hadListedName(
  table: Pick<Table, 'get'>,
  allows: AllowList,
  repository: Repository,
): Promise<boolean> {
  const names = ((await table.get(repositoryNamesKey(repository.id)))?.['names'] as Set<string> | undefined) ?? [];
  return [...names]
    .map((full) => full.split('/'))
    .some(([owner = '', name = '']) => isListedByName(allows, { ...repository, owner, name }));
}
