import { hasCode, LockkeeperError } from '../../errors/error.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { everyRepository } from '../../store/repositories/known-repository.ts';

/**
 * Tries each name the repository has had until one resolves to its id. Undefined if GitHub says that there is none, which it says both of a
 * deleted repository and of one where the App is not installed.
 * @throws LockkeeperError if GitHub fails or refuses to answer.
 */
export async function findOnCodeHost(
  ports: Pick<Ports, 'codeHost' | 'table'>,
  repository: Repository,
): Promise<Repository | undefined> {
  const recorded = (await everyRepository(ports.table)).filter(({ id }) => id === repository.id);
  for (const named of new Map([...recorded, repository].map((one) => [`${one.owner}/${one.name}`, one])).values()) {
    const found = await ports.codeHost.repository(named).catch(undefinedIfNotInstalled);
    if (found?.id === repository.id) return found;
  }
  return undefined;
}

function undefinedIfNotInstalled(error: unknown): undefined {
  const cause = error instanceof LockkeeperError && error.code === 'CODE_HOST' ? error.cause : undefined;
  if (hasCode(cause, 'PROVIDER_NOT_FOUND')) return undefined;
  throw error;
}
