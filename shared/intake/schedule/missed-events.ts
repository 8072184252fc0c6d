import { controlHeader } from '../../../events/control/control-codec.ts';
import { problemOf } from '../../errors/error.ts';
import { type HostInventory, type InstalledRepository, maxRepositoriesPerRead } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { everyRepository, recordRepository } from '../../store/repositories/known-repository.ts';
import { isServed } from '../requests/is-served.ts';
import { compareRepository } from './compare-repository.ts';
import { redeliverFailedWebhooks } from './failed-deliveries.ts';

/**
 * Makes up for lost webhooks, since GitHub does not retry them: asks for failed deliveries again, and compares every repository with its runs.
 * Errors are only logged, because the next sweep tries again.
 * @param after the last repository id that an earlier message of this sweep compared before it ran out of time.
 */
export async function recoverMissedEvents(
  ports: Ports,
  { after }: { readonly after?: string | undefined } = {},
): Promise<void> {
  const { inventory } = ports.codeHost;
  const share = (part: number): number => ports.clock.now() + ports.timing.functionTimeout * part;
  const [deliveriesUntil, until] = [share(1 / 4), share(1 / 2)];
  const redelivered =
    after === undefined
      ? await attempt(ports, 'failed deliveries', () => redeliverFailedWebhooks(ports, deliveriesUntil))
      : 0;
  const recovered =
    inventory &&
    (await attempt(ports, 'repositories', () => compareRepositories(ports, inventory, after ?? '', until)));
  ports.log.info('checked for missed events', { redelivered: redelivered ?? 0, untold: recovered ?? 0 });
}

/** Returns the number of events recorded. A batch or repository that fails does not stop the others. */
async function compareRepositories(
  ports: Ports,
  inventory: HostInventory,
  after: string,
  until: number,
): Promise<number> {
  const installed = await inventory.repositories((error) => warn(ports, 'an installation', error));
  const known = new Set((await everyRepository(ports.table)).map(({ id }) => id));
  const left = installed
    .filter(({ repository }) => repository.id > after && (ports.serves(repository) || known.has(repository.id)))
    .sort((a, b) => (a.repository.id < b.repository.id ? -1 : 1));
  let recorded = 0;
  for (let start = 0; start < left.length; start += maxRepositoriesPerRead) {
    if (start > 0 && ports.clock.now() > until) {
      await ports.queues.control({ ...controlHeader.missedEvents, after: left[start - 1]?.repository.id as string });
      break;
    }
    const slice = left.slice(start, start + maxRepositoriesPerRead);
    for (const batch of Map.groupBy(slice, ({ repository }) => repository.owner).values())
      recorded +=
        (await attempt(ports, 'branches and pull requests', () => compareBatch(ports, inventory, batch))) ?? 0;
  }
  return recorded;
}

async function compareBatch(
  ports: Ports,
  inventory: HostInventory,
  batch: readonly InstalledRepository[],
): Promise<number> {
  const served = await Promise.all(batch.map(({ repository }) => isServed(ports, repository)));
  let recorded = 0;
  for (const state of await inventory.states(batch.filter((_, at) => served[at]))) {
    const compare = async (): Promise<number> => {
      await recordRepository(ports, state.repository);
      return compareRepository(ports, state);
    };
    recorded += (await attempt(ports, 'a repository', compare, { repository: state.repository.id })) ?? 0;
  }
  return recorded;
}

async function attempt(
  ports: Pick<Ports, 'log'>,
  what: string,
  check: () => Promise<number>,
  about: Record<string, string> = {},
): Promise<number | undefined> {
  try {
    return await check();
  } catch (error) {
    return void warn(ports, what, error, about);
  }
}

const warn = ({ log }: Pick<Ports, 'log'>, what: string, error: unknown, about: Record<string, string> = {}): void =>
  log.warn(`could not check ${what}`, { ...about, code: problemOf(error).code });
