import type { Repository } from '../../ports/code-host.ts';
import { always, type Item, type Table } from '../../ports/table.ts';
import { repositoryNameKey, repositoryNamesKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

/** Maps a served repository's name to its id, for read-only CLI commands and so that the allow-list follows a rename. Pass only what GitHub has confirmed. */
export async function recordRepository(writer: Writer, repository: Repository): Promise<void> {
  const { id, owner, name, defaultBranch } = repository;
  const item = await writer.table.get(repositoryNameKey(owner, name));
  const known = item && parseRepository(item);
  // Older versions did not list the names by id.
  if (known?.id === id && known.defaultBranch === defaultBranch && item?.['listedById']) return;
  const names = [repository, ...(await recordedNames(writer.table, id))].map((one) => `${one.owner}/${one.name}`);
  await write(writer, repositoryNamesKey(id), { set: { format: 1 }, add: { names: [...new Set(names)] } }, always);
  // The repository that had this name may still have resources.
  if (known && known.id !== id) {
    const displaced = { format: 1, ...known, repo: repositoriesPartition, order: `displaced#${known.id}` };
    await write(writer, repositoryNameKey(owner, `${name}#${known.id}`), { put: displaced }, always);
  }
  const listed = { repo: repositoriesPartition, order: `repository#${id}` };
  await write(
    writer,
    repositoryNameKey(owner, name),
    { put: { format: 1, id, owner, name, defaultBranch, listedById: true, ...listed } },
    always,
  );
}

/** Cannot collide with a repository id in the `repo` index. */
const repositoriesPartition = 'repositories';

/** Lists every repository that has sent an event. A renamed repository appears once per name. */
async function knownRepositories(table: Table): Promise<Repository[]> {
  return (await table.list({ index: 'repo', partition: repositoriesPartition, prefix: 'repository#' })).map(
    parseRepository,
  );
}

/** A repository under each name that it has had and no other served repository has taken. */
export async function recordedNames(table: Table, id: string): Promise<Repository[]> {
  const listed = await table.list({ index: 'repo', partition: repositoriesPartition, prefix: `repository#${id}` });
  return listed.map(parseRepository).filter((one) => one.id === id);
}

/** Like {@link knownRepositories}, with those whose name another repository has taken. Check the id before using such a name. */
export async function everyRepository(table: Table): Promise<Repository[]> {
  const displaced = await table.list({ index: 'repo', partition: repositoriesPartition, prefix: 'displaced#' });
  return [...displaced.map(parseRepository), ...(await knownRepositories(table))];
}

/** The repository that last used this name, if any. */
export async function knownRepository(table: Table, owner: string, name: string): Promise<Repository | undefined> {
  const item = await table.get(repositoryNameKey(owner, name));
  return item && parseRepository(item);
}

const parseRepository = (item: Item): Repository => ({
  id: String(item['id']),
  owner: String(item['owner']),
  name: String(item['name']),
  defaultBranch: String(item['defaultBranch']),
});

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
