/** Scenarios that are the same for every op that sets a single value. Each runs as an installation, with canaries as credentials. */
import { afterAll, beforeAll } from 'vitest';
import { demoPages } from '../../../infra/simulator/cloudflare/state.ts';
import { demoFlags } from '../../../infra/simulator/launchdarkly/state.ts';
import { demoSite } from '../../../infra/simulator/netlify/state.ts';
import type { SimState } from '../../../infra/simulator/registry/state.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { play } from '../play.ts';
import { scenarioSchema } from '../scenario.ts';

const token = 'canary-login-6b8d0f2a4c';
const secrets = { NETLIFY_AUTH_TOKEN: token, CLOUDFLARE_API_TOKEN: token, LAUNCHDARKLY_ACCESS_TOKEN: token };

/** Cases refer to values by index: 0 and 1 are planned, and 2 is set at the provider. */
const canaries = ['canary-stripe-4a6c8e0b2d', 'canary-signing-1f3b5d7e9a', 'canary-found-8e1c4b7a60'];
const references = [{ secret: 'env://STRIPE_KEY' }, { secret: 'env://HOOKS_SIGNING' }];
const variations = ['red', 'green', 'blue'];

export interface ValueOp {
  readonly name: string;
  /** Edits that prepare the account. */
  readonly world: readonly object[];
  line(value: number): object;
  /** An edit at the provider. Null deletes the value. */
  set(value: number | null): object;
  stored(state: SimState): number[];
}

const netlifyOp = (secret: boolean): ValueOp => ({
  name: secret ? 'a Netlify secret' : 'a Netlify variable',
  world: secret ? [{ 'netlify.set': { key: 'URL', value: null, secret } }] : [],
  line: (value) => ({ id: 'it', adapter: 'netlify', op: 'env', values: { URL: references[value] } }),
  set: (value) => ({
    'netlify.set': { key: 'URL', branch: 'feat', value: value === null ? null : canaries[value], secret },
  }),
  stored: ({ netlify }) =>
    netlify.sites.flatMap(({ variables }) =>
      variables.flatMap(({ values }) => values.map(({ value }) => canaries.indexOf(value))),
    ),
});

const pagesOp = (secret: boolean): ValueOp => ({
  name: secret ? 'a Pages secret' : 'a Pages variable',
  world: [],
  line: (value) => ({
    id: 'it',
    adapter: 'cloudflare',
    op: 'pages_env',
    [secret ? 'secrets' : 'vars']: { URL: references[value] },
  }),
  set: (value) => ({ 'cloudflare.set': { key: 'URL', value: value === null ? null : canaries[value], secret } }),
  stored: ({ cloudflare }) =>
    cloudflare.projects.flatMap(({ configs }) =>
      Object.values(configs.preview.env_vars).map(({ value }) => canaries.indexOf(value)),
    ),
});

export const netlifyVariable = netlifyOp(false);
export const netlifySecret = netlifyOp(true);
export const pagesVariable = pagesOp(false);
export const pagesSecret = pagesOp(true);
export const flagTarget: ValueOp = {
  name: 'a LaunchDarkly target',
  world: [{ 'launchdarkly.flag': { flag: 'theme', variations: variations.map((value) => ({ value })) } }],
  line: (value) => ({
    id: 'it',
    adapter: 'launchdarkly',
    op: 'flag_target',
    flag: 'theme',
    variation: variations[value],
  }),
  set: (variation) => ({ 'launchdarkly.target': { flag: 'theme', key: 'pr-1', variation } }),
  stored: ({ launchdarkly }) =>
    launchdarkly.flags.flatMap(
      ({ environments }) => environments['test']?.targets.map(({ variation }) => variation) ?? [],
    ),
};
export const valueOps = [netlifyVariable, netlifySecret, pagesVariable, pagesSecret, flagTarget];

export const planOf = (...changes: object[]): object => ({
  version: 1,
  rollback: 'restore',
  providers: { netlify: { site: demoSite.site }, cloudflare: demoPages, launchdarkly: demoFlags },
  changes,
});

export const failingLine = { id: 'cb', adapter: 'clerk', op: 'redirect_allow', url: 'not a url', depends_on: ['it'] };
export const opened = { open: 'feat', expect: { status: 'complete' } };
export const closed = { close: true, expect: { status: 'complete', managed: 0 } };

/** Returns a function that plays steps, starting from a plan with value 0, and returns the providers' final state. */
export function usePlayer(): (op: ValueOp, steps: readonly object[], more?: object) => Promise<SimState> {
  let cloud: ClockedCloud;
  beforeAll(async () => {
    cloud = await openCloud('direct');
  });
  afterAll(() => cloud.stop());
  return async ({ name, world, line }, steps, more) => {
    await play(
      cloud,
      scenarioSchema.parse({ name, rules: ['I1'], secrets, world, plan: planOf(line(0)), steps, ...more }),
    );
    return cloud.sim.state();
  };
}
