/** Pushes to many repositories under GitHub's limits, loses webhooks for good, and checks that everything converges within two sweeps. */
import type { Repository } from '../../../infra/simulator/github/state.ts';
import type { Webhook } from '../../../infra/simulator/github/webhook.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { checkName } from '../../../shared/render/github/check.ts';
import { atLeast, atMost, type Row, withoutBudget } from '../bench/row.ts';
import type { Part } from '../load/part.ts';
import { isAppRequest, type Organisation, withOrganisation } from './organisation.ts';

export interface Load {
  /** Every fourth one has a plan. */
  readonly repositories: number;
  readonly pushesPerHour: number;
  readonly hours: number;
  /** The share of webhooks that never arrive and cannot be redelivered. */
  readonly lost: number;
}

const [HOUR, SWEEP] = [3_600_000, 900_000];
export const planPath = 'release.plan.yaml';
export const policy = JSON.stringify({
  version: 1,
  environments: { production: { approvers: [{ github: 'robin' }] } },
});

/** Each environment has its own resource. A shared one would block production whenever the preview that owns it has missed a push. */
export function planPerEnvironment(key: string, value: string): string {
  const lineFor = (id: string) => ({
    id,
    environments: [id],
    adapter: 'example',
    op: 'things',
    things: { [`${key}-${id}`]: value },
  });
  return JSON.stringify({ version: 1, changes: ['preview', 'production'].map(lineFor) });
}

export const busyOrganisation: Part = {
  about: '200 repositories and 600 pushes an hour under GitHub’s limits, with 5 % of webhooks lost',
  measure: () => measureLoad({ repositories: 200, pushesPerHour: 600, hours: 2, lost: 0.05 }),
};

export function measureLoad(load: Load): Promise<Row[]> {
  const repositories = Array.from({ length: load.repositories }, (_, at) =>
    at % 4 === 0 ? { 'lockkeeper.yaml': policy, [planPath]: planPerEnvironment(`main-${at}`, 'first') } : {},
  );
  return withOrganisation({ repositories }, async (organisation) => {
    const { sim, harness } = organisation;
    sim.control.set({ github: { tokenLagMs: 2_000 } });
    await sweep(organisation, 2);
    const since = sim.requests().at(-1)?.at;
    const lost = await pushAll(organisation, load);
    const requests = sim.requests({ provider: 'github', since }).filter((request) => !isAppRequest(request));
    await sweep(organisation, 2);
    const wrong = sim.state().github.repositories.flatMap((repository) => differences(repository, organisation.runs()));
    const errors = harness.logged
      .filter(({ level }) => level === 'error')
      .map(({ message, fields }) => `${message}: ${fields?.['why']}`);
    const limited = harness.logged.filter(({ fields }) => fields?.['code'] === 'PROVIDER_AGAIN').length;
    const queries = requests.filter(({ path }) => path === '/graphql').length;
    const creations = requests.filter(({ method }) => method === 'POST').length - queries;
    const [before, after] = [
      await nightlyCost(organisation),
      await closeMore(organisation).then(() => nightlyCost(organisation)),
    ];
    return [
      atLeast('organisation: webhooks lost', 1, { value: lost }),
      atMost('organisation: runs, checks and comments missing or untrue', 0, {
        value: wrong.length,
        details: wrong.slice(0, 8),
      }),
      atMost('organisation: errors logged', 0, { value: errors.length, details: [...new Set(errors)].slice(0, 5) }),
      atMost('organisation: REST requests an hour', 5_000, { value: (requests.length - queries) / load.hours }),
      atMost('organisation: GraphQL queries an hour', 5_000, { value: queries / load.hours }),
      atMost('organisation: checks and comments created an hour', 500, { value: creations / load.hours }),
      withoutBudget('organisation: jobs delayed by a rate limit', { value: limited }),
      atMost('organisation: GitHub requests a night, after more pull requests closed', before.requests, {
        value: after.requests,
      }),
      atMost('organisation: table items read a night, after more pull requests closed', before.items, {
        value: after.items,
      }),
    ];
  });
}

async function sweep({ harness, schedule, until }: Organisation, times: number): Promise<void> {
  for (let count = 0; count < times; count += 1) {
    await schedule('tick');
    await until(harness.clock.now() + SWEEP - 1);
  }
}

/** Each push opens a pull request, adds to the open one or merges it. Returns the number of lost webhooks. */
async function pushAll(
  { sim: { control }, harness, names, send, until, schedule }: Organisation,
  load: Load,
): Promise<number> {
  let [seed, lost, sweeps] = [1, 0, 0];
  const random = (): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  const sendOrLose = async (hook: Webhook): Promise<void> => {
    if (random() < load.lost) lost += 1;
    else await send(hook);
  };
  const open = new Map<string, { readonly number: number; readonly branch: string }>();
  const start = harness.clock.now();
  for (let push = 0; push < load.pushesPerHour * load.hours; push += 1) {
    const elapsed = Math.round((push * HOUR) / load.pushesPerHour);
    await until(start + elapsed);
    for (; sweeps * SWEEP <= elapsed; sweeps += 1) await schedule('tick');
    const at = 4 * Math.floor((random() * names.length) / 4) + (push % 4);
    const repository = names[at] as string;
    const pull = open.get(repository);
    if (pull && random() < 0.25) {
      open.delete(repository);
      control.edit('github.merge', { repository, number: pull.number });
      await sendOrLose(control.webhook('push', { repository, branch: 'main' }));
      await sendOrLose(control.webhook('pull_request.closed', { repository, number: pull.number }));
      continue;
    }
    const branch = pull?.branch ?? `feature-${push}`;
    const files =
      at % 4 === 0 ? { [planPath]: planPerEnvironment(branch, `value ${push}`) } : { 'README.md': `change ${push}` };
    const { before = '' } = control.edit('github.push', { repository, branch, files });
    const { number } = pull ?? control.edit('github.open', { repository, branch });
    open.set(repository, { number, branch });
    await sendOrLose(
      pull
        ? control.webhook('pull_request.synchronize', { repository, number, before })
        : control.webhook('pull_request.opened', { repository, number }),
    );
  }
  await until(start + load.hours * HOUR);
  return lost;
}

/** What GitHub shows that does not match the runs. The default branch's run waits for approval, and every preview succeeds. */
function differences(
  { id, name, branches, commits, pulls, checks, comments }: Repository,
  allRuns: readonly Run[],
): string[] {
  const runs = allRuns.filter(({ repository }) => repository.id === String(id));
  const tip = branches['main'] ?? '';
  if (commits[tip]?.files[planPath] === undefined)
    return runs.length + checks.length + comments.length === 0 ? [] : [`${name}: has no plan, but was not left alone`];
  const checkOf = (commit: string, environment: string) =>
    checks.findLast((check) => check.sha === commit && check.name === checkName('main', environment));
  const expectations: [string, boolean][] = [
    [
      'the tip has a run that awaits approval',
      runs.some(({ commit, phase }) => commit === tip && phase === 'awaiting'),
    ],
    ['the tip’s check asks for approval', checkOf(tip, 'production')?.conclusion === 'action_required'],
    ['no check is left in progress', checks.every(({ status }) => status === 'completed')],
  ];
  for (const { number, head } of pulls.filter(({ open }) => open)) {
    const own = comments.filter(({ issue }) => issue === number);
    expectations.push(
      [
        `#${number} has a complete run`,
        runs.some(
          ({ commit, pullRequest, outcome }) => commit === head && pullRequest === number && outcome === 'complete',
        ),
      ],
      [`#${number} has a green check`, checkOf(head, 'preview')?.conclusion === 'success'],
      [
        `#${number} has one comment, about its head`,
        own.length === 1 && own.every(({ body }) => body.includes(head.slice(0, 7))),
      ],
    );
  }
  return expectations.filter(([, holds]) => !holds).map(([what]) => `${name}: expected that ${what}`);
}

/** Opens and closes two pull requests in each repository that has a plan. */
async function closeMore({ sim: { control }, harness, names, send, until }: Organisation): Promise<void> {
  const withPlan = names.filter((_, at) => at % 4 === 0);
  for (const [at, repository] of [...withPlan, ...withPlan].entries()) {
    const branch = `abandoned-${at}`;
    control.edit('github.push', { repository, branch, files: { [planPath]: planPerEnvironment(branch, 'value') } });
    const { number } = control.edit('github.open', { repository, branch });
    await send(control.webhook('pull_request.opened', { repository, number }));
    await until(harness.clock.now() + 60_000);
    control.edit('github.close', { repository, number });
    await send(control.webhook('pull_request.closed', { repository, number }));
    await until(harness.clock.now() + 60_000);
  }
}

/** The cost of the third night from now. The two before it may still have something to remove. */
async function nightlyCost({
  sim,
  harness,
  schedule,
  until,
}: Organisation): Promise<{ requests: number; items: number }> {
  let cost = { requests: 0, items: 0 };
  for (let night = 0; night < 3; night += 1) {
    await until(harness.clock.now() + 23 * HOUR);
    const [since, items] = [sim.requests().at(-1)?.at, harness.memory.itemsRead()];
    await schedule('night');
    await until(harness.clock.now() + HOUR);
    cost = {
      requests: sim.requests({ provider: 'github', since }).filter((one) => !isAppRequest(one)).length,
      items: harness.memory.itemsRead() - items,
    };
  }
  return cost;
}
