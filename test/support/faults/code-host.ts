import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { CodeHost, HostChannels, HostDeliveries } from '../../../shared/ports/code-host.ts';
import type { Invocation } from './injector.ts';

export const unansweredHost = (): Error =>
  new LockkeeperError({ code: 'PROVIDER_TIMEOUT', message: 'the test lost this answer' });

/** Routes code host requests through fault injection. Pure methods such as URL builders are not wrapped. */
export function wrappedHost(life: Invocation, host: CodeHost): CodeHost {
  const asked = life.wrap('codeHost', host, unansweredHost);
  const { deliveries, inventory, channels, deployments, ...more } = host;
  const questions = Object.fromEntries(
    Object.keys(more).map((name) => [name, Reflect.get(asked, name)]),
  ) as unknown as CodeHost;
  return {
    ...questions,
    ...(inventory ? { inventory: life.wrap('codeHost', inventory, unansweredHost) } : {}),
    ...(deployments ? { deployments: life.wrap('codeHost', deployments, unansweredHost) } : {}),
    ...(channels ? { channels: channelsOf(life, channels) } : {}),
    ...(deliveries ? { deliveries: deliveriesOf(life, deliveries) } : {}),
  };
}

function channelsOf(life: Invocation, channels: HostChannels): HostChannels {
  const { upsertComment, upsertCheck, ownComments, deleteComment } = life.wrap('codeHost', channels, unansweredHost);
  return { ...channels, upsertComment, upsertCheck, ownComments, deleteComment };
}

function deliveriesOf(life: Invocation, deliveries: HostDeliveries): HostDeliveries {
  const { redeliver: again } = life.wrap('codeHost', deliveries, unansweredHost);
  const pages = life.wrap(
    'codeHost',
    { listed: (moment: number) => collected(deliveries.since(moment)) },
    unansweredHost,
  );
  return {
    redeliver: again,
    async *since(moment) {
      yield* await pages.listed(moment);
    },
  };
}

async function collected<T>(all: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const one of all) found.push(one);
  return found;
}
