import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isListedByName, knownRepository, recordedNames } from '../../store/repositories/known-repository.ts';

/**
 * Whether the allow-list admits a repository, as GitHub now describes it. A listed `owner/name` stays with the repository that had it through
 * a rename or transfer. It passes to another repository only once the App can no longer see the first.
 */
export async function isServed(ports: Ports, repository: Repository): Promise<boolean> {
  if (ports.serves(repository) && (!isListedByName(ports.serves, repository) || (await mayUseName(ports, repository))))
    return true;
  return (await recordedNames(ports.table, repository.id)).some((former) => isListedByName(ports.serves, former));
}

async function mayUseName(
  { table, codeHost }: Pick<Ports, 'table' | 'codeHost'>,
  { id, owner, name }: Repository,
): Promise<boolean> {
  const holder = await knownRepository(table, owner, name);
  if (!holder || holder.id === id) return true;
  const installed = await codeHost.inventory?.repositories((error) => {
    throw error;
  });
  return !installed?.some(({ repository }) => repository.id === holder.id);
}
