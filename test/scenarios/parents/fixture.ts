/** A line of each op, and how a user deletes the object that holds its resource. */
import { afterAll, beforeAll } from 'vitest';
import { demoPages } from '../../../infra/simulator/cloudflare/state.ts';
import { demoFlags } from '../../../infra/simulator/launchdarkly/state.ts';
import { demoSite } from '../../../infra/simulator/netlify/state.ts';
import { demoDatabase } from '../../../infra/simulator/planetscale/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { demoSupabaseProject } from '../../../infra/simulator/supabase/state.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { principalOf } from '../fixture.ts';
import { play } from '../play.ts';
import { scenarioSchema } from '../scenario.ts';

export interface Child {
  readonly name: string;
  readonly line: object;
  /** The request that creates the resource. */
  readonly create: string;
  readonly deleteParent: object;
  readonly world?: readonly object[];
  /** Parameters that update the resource, and an edit that creates it by hand with another value. */
  readonly updatable?: { readonly change: object; readonly byHand: object };
}

const project = '/api.hooks.example/v1/projects/shop';
const zone = '0123456789abcdef0123456789abcdef';
const deleteProject = { 'rest.deleteParent': { path: project } };

export const children = {
  neon: {
    name: 'a Neon branch',
    line: { adapter: 'neon', op: 'branch' },
    create: 'POST /projects/*/branches',
    deleteParent: { 'neon.deleteProject': {} },
  },
  vercel: {
    name: 'a Vercel variable',
    line: { adapter: 'vercel', op: 'env', values: { MODE: 'one' } },
    create: 'POST /v10/projects/*/env',
    deleteParent: { 'vercel.deleteProject': {} },
    updatable: {
      change: { values: { MODE: 'two' } },
      byHand: { 'vercel.add': { key: 'MODE', branch: 'feat', value: 'theirs' } },
    },
  },
  netlify: {
    name: 'a Netlify variable',
    line: { adapter: 'netlify', op: 'env', values: { MODE: 'one' } },
    create: 'POST /accounts/*/env',
    deleteParent: { 'netlify.deleteSite': {} },
    updatable: {
      change: { values: { MODE: 'two' } },
      byHand: { 'netlify.set': { key: 'MODE', branch: 'feat', value: 'theirs' } },
    },
  },
  pages: {
    name: 'a Pages variable',
    line: { adapter: 'cloudflare', op: 'pages_env', vars: { MODE: 'one' } },
    create: 'PATCH /accounts/*/pages/projects/*',
    deleteParent: { 'cloudflare.deleteProject': {} },
    updatable: { change: { vars: { MODE: 'two' } }, byHand: { 'cloudflare.set': { key: 'MODE', value: 'theirs' } } },
  },
  flag: {
    name: 'a LaunchDarkly target',
    line: { adapter: 'launchdarkly', op: 'flag_target', flag: 'new-checkout' },
    create: 'PATCH /flags/*/*',
    deleteParent: { 'launchdarkly.delete': {} },
    updatable: { change: { variation: false }, byHand: { 'launchdarkly.target': { key: 'pr-1', variation: 1 } } },
  },
  flagEnvironment: {
    name: 'a target in a LaunchDarkly environment',
    line: { adapter: 'launchdarkly', op: 'flag_target', flag: 'new-checkout' },
    create: 'PATCH /flags/*/*',
    deleteParent: { 'launchdarkly.delete': { environment: demoFlags.environment } },
  },
  supabase: {
    name: 'a Supabase branch',
    line: { adapter: 'supabase', op: 'branch' },
    create: 'POST /projects/*/branches',
    deleteParent: { 'supabase.deleteProject': {} },
  },
  redirect: {
    name: 'a Supabase redirect',
    line: { adapter: 'supabase', op: 'auth_redirect', url: 'https://feat.acme.example' },
    create: 'PATCH /projects/*/config/auth',
    deleteParent: { 'supabase.deleteProject': {} },
  },
  planetscale: {
    name: 'a PlanetScale branch',
    line: { adapter: 'planetscale', op: 'branch' },
    create: 'POST /organizations/*/databases/*/branches',
    deleteParent: { 'planetscale.deleteDatabase': {} },
  },
  password: {
    name: 'a PlanetScale password',
    line: { adapter: 'planetscale', op: 'password', branch: 'dev' },
    create: 'POST /organizations/*/databases/*/branches/*/passwords',
    world: [{ 'planetscale.create': { branch: 'dev' } }],
    deleteParent: { 'planetscale.delete': { branch: 'dev' } },
  },
  dns: {
    name: 'a DNS record',
    line: { recipe: 'cloudflare.dns_cname', zone_id: zone, name: 'feat.acme.example', target: 'origin.acme.example' },
    create: 'POST /api.cloudflare.com/client/v4/zones/*/dns_records',
    deleteParent: { 'rest.deleteParent': { path: `/api.cloudflare.com/client/v4/zones/${zone}` } },
  },
  resource: {
    name: 'an HTTP resource',
    line: {
      adapter: 'http',
      op: 'resource',
      api: 'hooks',
      find: { path: '/projects/shop/hooks', list_path: '/items', match: { name: 'feat' } },
      read: { path: '/projects/shop/hooks/{id}' },
      create: { path: '/projects/shop/hooks' },
      update: { method: 'PATCH' },
      fields: { mode: 'one' },
    },
    create: `POST ${project}/hooks`,
    deleteParent: deleteProject,
    updatable: {
      change: { fields: { mode: 'two' } },
      byHand: { 'rest.add': { path: `${project}/hooks`, body: { name: 'feat', mode: 'theirs' } } },
    },
  },
  item: {
    name: 'a list item',
    line: {
      adapter: 'http',
      op: 'list_item',
      api: 'hooks',
      parent: { path: '/projects/shop', method: 'PATCH' },
      shape: 'map',
      list_path: '/vars',
      item: 'MODE',
      value: 'one',
    },
    create: `PATCH ${project}`,
    world: [{ 'rest.put': { path: project, body: { vars: {} } } }],
    deleteParent: deleteProject,
    updatable: {
      change: { value: 'two' },
      byHand: { 'rest.put': { path: project, body: { vars: { MODE: 'theirs' } } } },
    },
  },
} as const satisfies Record<string, Child>;

export const action: Child = {
  name: 'a one-time action',
  line: {
    adapter: 'http',
    op: 'action',
    api: 'hooks',
    request: { path: '/projects/shop/pauses' },
    undo: { path: '/projects/shop/resumes' },
  },
  create: `POST ${project}/pauses`,
  deleteParent: deleteProject,
};

export const planOf = (...changes: object[]): object => ({
  version: 1,
  rollback: 'restore',
  providers: {
    neon: { project: demo.neonProject },
    vercel: { project: demo.vercelProjectName },
    netlify: { site: demoSite.site },
    cloudflare: demoPages,
    launchdarkly: demoFlags,
    supabase: { project: demoSupabaseProject },
    planetscale: demoDatabase,
    http: { hooks: { base_url: 'https://api.hooks.example/v1', auth: { bearer_env: 'HOOKS_TOKEN' } } },
  },
  changes,
});

export const lineOf = ({ line }: Child, change: object = {}): object => ({ id: 'it', ...line, ...change });
/** Keeps a plan from being empty. */
export const otherLine = {
  id: 'other',
  adapter: 'clerk',
  op: 'redirect_allow',
  url: 'https://feat.acme.example/callback',
};
export const opened = { open: 'feat', expect: { status: 'complete' } };
export const closed = { close: true, expect: { kind: 'destroy', status: 'complete', managed: 0, writes: 0 } };

const credentials = [
  'NETLIFY_AUTH_TOKEN',
  'CLOUDFLARE_API_TOKEN',
  'LAUNCHDARKLY_ACCESS_TOKEN',
  'SUPABASE_ACCESS_TOKEN',
  'HOOKS_TOKEN',
  'GITHUB_TOKEN',
];
const secrets = Object.fromEntries(
  [...credentials, 'PLANETSCALE_SERVICE_TOKEN', 'PLANETSCALE_SERVICE_TOKEN_ID'].map((name) => [
    name,
    'canary-login-6b8d0f2a4c',
  ]),
);
export const approvers = ['kim', 'robin'].map((github) => ({ github, aws: principalOf(github) }));
export const http_hosts = ['api.hooks.example', 'api.cloudflare.com', 'api.github.com'];

/** Returns a function that plays steps on an installation, starting from a plan with the child's line. */
export function usePlayer(): (child: Child, steps: readonly object[], more?: object) => Promise<void> {
  let cloud: ClockedCloud;
  beforeAll(async () => {
    cloud = await openCloud('direct');
  });
  afterAll(() => cloud.stop());
  const policy = { version: 1, environments: { preview: { http_hosts }, production: { approvers, http_hosts } } };
  return (child, steps, more) => {
    const { name, world } = child;
    return play(
      cloud,
      scenarioSchema.parse({
        name,
        rules: ['I8'],
        secrets,
        policy,
        world,
        plan: planOf(lineOf(child)),
        steps,
        ...more,
      }),
    );
  };
}
