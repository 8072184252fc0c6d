/** Counts the GitHub requests of one push, from its webhooks until no message is left. Every invocation starts with nothing cached. */
import { atMost, type Row, withoutBudget } from '../bench/row.ts';
import { isAppRequest, type Organisation, planWith, withOrganisation } from './organisation.ts';

interface Figure {
  readonly value: number;
  readonly details: string[];
  readonly sound: boolean;
}

const branch = 'feature';

export async function githubRequests(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [plans, budget, name] of [
    [0, 3, 'no plan'],
    [1, 10, 'one plan'],
    [30, 150, '30 plans'],
  ] as const) {
    const [opened, pushed, merged] = await costsWith(plans);
    rows.push(
      atMost(`GitHub requests: open a pull request, ${name}`, budget, opened),
      atMost(`GitHub requests: push to a pull request, ${name}`, budget, pushed),
      withoutBudget(`GitHub requests: merge and ask for approval, ${name}`, merged),
    );
  }
  return rows;
}

function costsWith(count: number): Promise<[Figure, Figure, Figure]> {
  const plans = Array.from({ length: count }, (_, at) => ({
    name: `plan-${at}`,
    path: `services/${at}/release.plan.yaml`,
  }));
  const filesWith = (value: string) => Object.fromEntries(plans.map(({ name, path }) => [path, planWith(name, value)]));
  const policy = JSON.stringify({
    version: 1,
    ...(count > 0 && { plans }),
    environments: { production: { approvers: [{ github: 'robin' }] } },
  });
  return withOrganisation({ repositories: [{ 'lockkeeper.yaml': policy }], cold: true }, async (organisation) => {
    const { sim, send, runs } = organisation;
    const { control } = sim;
    const previews = (sha: string): number =>
      runs().filter(({ commit, outcome }) => commit === sha && outcome === 'complete').length;
    const first = control.edit('github.push', { branch, files: filesWith('first') });
    const { number } = control.edit('github.open', { branch });
    const opened = await measure(organisation, () => send(control.webhook('pull_request.opened', { number })));
    const second = control.edit('github.push', { branch, files: { ...filesWith('second'), 'README.md': 'changed' } });
    const pushed = await measure(organisation, async () => {
      await send(control.webhook('push', { branch, before: first.sha }));
      await send(control.webhook('pull_request.synchronize', { number, before: first.sha }));
    });
    const sound = previews(first.sha) === count && previews(second.sha) === count;
    control.edit('github.merge', { number });
    const merged = await measure(organisation, async () => {
      await send(control.webhook('push', { branch: 'main' }));
      await send(control.webhook('pull_request.closed', { number }));
    });
    const awaiting = runs().filter(({ phase }) => phase === 'awaiting').length;
    return [
      { ...opened, sound },
      { ...pushed, sound },
      { ...merged, sound: awaiting === count },
    ];
  });
}

async function measure(
  { sim, harness, until }: Organisation,
  act: () => Promise<void>,
): Promise<Omit<Figure, 'sound'>> {
  const since = sim.requests().at(-1)?.at;
  await act();
  await until(harness.clock.now() + 900_000);
  const counted = sim.requests({ provider: 'github', since }).filter((request) => !isAppRequest(request));
  const routes = Map.groupBy(
    counted,
    ({ method, path }) =>
      `${method} ${path.replace(/^\/repos\/[^/]+\/[^/]+/, '').replace(/\/[0-9a-f.]+(?=\/|$)/g, '/*') || '/'}`,
  );
  return {
    value: counted.length,
    details: [[...routes].map(([route, requests]) => `${requests.length} ${route}`).join(', ')],
  };
}
