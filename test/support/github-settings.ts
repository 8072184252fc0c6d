/**
 * A repository's environments, secrets and variables for the real `gh`, which sends every request to a Unix socket.
 * Follows GitHub's OpenAPI description. Where that is silent, it assumes the worst: a PUT drops the rules that it omits.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import sodium from 'libsodium-wrappers';

interface Rules {
  wait_timer?: number;
  prevent_self_review?: boolean;
  can_admins_bypass?: boolean;
  reviewers?: { type: string; id: number }[];
  deployment_branch_policy?: { protected_branches: boolean; custom_branch_policies: boolean } | null;
}

interface Environment {
  rules: Rules;
  branches: { name: string; type: string }[];
  /** Decrypted. */
  secrets: Record<string, string>;
}

export interface GithubSettings {
  /** With these, `gh` is signed in to github.com and reaches only this server. Any repository name works. */
  readonly ghVariables: Record<string, string>;
  readonly environments: Record<string, Environment>;
  readonly variables: Record<string, string>;
  /** By `<environment>/<NAME>`. */
  readonly environmentVariables: Record<string, string>;
  readonly repositorySecrets: string[];
  /** When each secret was uploaded, by its path. One that a test stores directly counts as new. */
  readonly updatedAt: Record<string, number>;
  /** Method and path of each request that is not a GET. */
  readonly writes: string[];
  /** By path. Undefined gives 404. */
  readonly documents: Record<string, object | undefined>;
  /** Of a private repository. */
  plan: 'free' | 'team' | 'enterprise';
  /** `lost` is carried out and answered with 502. `ignored` is answered with 200 and not carried out. */
  fault: (write: string) => 'lost' | 'ignored' | undefined;
  close(): void;
}

type Answer = [status: number, body: object];
type Body = Rules & Record<'name' | 'type' | 'value' | 'encrypted_value', string>;

/** The copy that `.ci/tools` installs, or the one in LOCKKEEPER_TEST_GH. Never the developer's own, from the PATH. */
export const pinnedGh: string =
  process.env['LOCKKEEPER_TEST_GH'] ?? resolve(process.env['PROVIDER_MIRROR'] ?? 'tools/plugins', '../bin/gh');

await sodium.ready;
const keys = sodium.crypto_box_keypair();
const notFound: Answer = [404, { message: 'Not Found' }];
const timestamp = (time: number = Date.now()): string => new Date(time).toISOString().replace(/\.\d+/, '');
const secretList = ({ updatedAt }: GithubSettings, path: string, names: string[]): Answer => [
  200,
  {
    total_count: names.length,
    secrets: names.map((name) => ({ name, updated_at: timestamp(updatedAt[`${path}/${name}`]) })),
  },
];

export async function startGithubSettings(): Promise<GithubSettings> {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-gh-'));
  const socket = join(folder, 'api');
  writeFileSync(join(folder, 'config.yml'), `version: "1"\nhttp_unix_socket: ${socket}\n`);
  symlinkSync(pinnedGh, join(folder, 'gh'));
  const server = createServer(async (request, response) => {
    const path = String(request.url)
      .replace(/\?.*/, '')
      .replace(/^\/repos\/[^/]+\/[^/]+\//, '');
    const route = `${request.method} ${path}`;
    const body = JSON.parse((await text(request)) || '{}');
    if (request.method !== 'GET') github.writes.push(route);
    const fault = request.method === 'GET' ? undefined : github.fault(route);
    const done: Answer = fault === 'ignored' ? [200, {}] : answer(github, route, body);
    const [status, json] = fault === 'lost' ? [502, { message: 'Bad Gateway' }] : done;
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(json));
  });
  const github: GithubSettings = {
    ghVariables: {
      PATH: [folder, process.env['PATH']].join(delimiter),
      GH_CONFIG_DIR: folder,
      XDG_STATE_HOME: folder,
      GH_TOKEN: 'made-up-gh-token',
      GH_TELEMETRY: 'false',
      DO_NOT_TRACK: '1',
    },
    ...{ environments: {}, variables: {}, environmentVariables: {}, repositorySecrets: [], updatedAt: {}, writes: [] },
    documents: {
      'actions/permissions': { enabled: true, allowed_actions: 'all' },
      'actions/organization-secrets': { secrets: [] },
    },
    plan: 'enterprise',
    fault: () => undefined,
    close() {
      server.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
  await once(server.listen(socket), 'listening');
  return github;
}

function answer(github: GithubSettings, route: string, body: Body): Answer {
  const last = route.split('/').at(-1) as string;
  const document = github.documents[route.replace(/^GET /, '')];
  if (document) return [200, document];
  if (route === 'GET /user') return [200, { id: 7 }];
  if (route.startsWith('GET /repos/'))
    return [
      200,
      { full_name: route.slice('GET /repos/'.length), default_branch: 'main', permissions: { admin: true } },
    ];
  if (route === 'GET actions/secrets') return secretList(github, 'actions/secrets', github.repositorySecrets);
  if (route.startsWith('GET actions/variables/'))
    return last in github.variables ? [200, { value: github.variables[last] }] : notFound;
  if (route === 'POST actions/variables' && body.name in github.variables) return [409, { message: 'Already exists' }];
  if (/^(POST|PATCH) actions\/variables/.test(route)) {
    github.variables[body.name ?? last] = body.value;
    return [201, {}];
  }
  const [, method, name = '', rest] = /^(\w+) environments\/([^/]+)(.*)$/.exec(route) ?? [];
  if (method === 'PUT' && rest === '') return putEnvironment(github, name, body);
  const environment = github.environments[name];
  if (!environment) return notFound;
  if (rest === '/secrets') return secretList(github, `${name}${rest}`, Object.keys(environment.secrets));
  if (rest?.startsWith('/variables'))
    return answerVariable(github, String(method), `${name}/${body.name ?? last}`, body);
  if (method === 'PUT') github.updatedAt[`${name}${rest}`] = Date.now();
  return answerInEnvironment(environment, `${method} ${rest}`, body);
}

function answerVariable(
  { environmentVariables: all }: GithubSettings,
  method: string,
  key: string,
  body: Body,
): Answer {
  if (method === 'POST' && key in all) return [409, { message: 'Already exists' }];
  if (method !== 'POST' && !(key in all)) return notFound;
  if (method !== 'GET') all[key] = body.value;
  return [200, { value: all[key] }];
}

/** A refused rule still leaves the environment created. */
function putEnvironment({ environments, plan }: GithubSettings, name: string, rules: Rules): Answer {
  environments[name] ??= { rules: {}, branches: [], secrets: {} };
  const needsEnterprise = ['reviewers', 'wait_timer', 'prevent_self_review'].some((key) => key in rules);
  if ((needsEnterprise && plan !== 'enterprise') || (rules.deployment_branch_policy && plan === 'free'))
    return [422, { message: 'The billing plan lacks this protection rule.' }];
  environments[name].rules = rules;
  return [200, described(rules)];
}

function described({ wait_timer, reviewers, prevent_self_review = false, ...rest }: Rules): object {
  const people = reviewers?.map(({ type, id }) => ({ type, reviewer: { id } }));
  const protection_rules = [
    ...(wait_timer ? [{ type: 'wait_timer', wait_timer }] : []),
    ...(people ? [{ type: 'required_reviewers', prevent_self_review, reviewers: people }] : []),
    ...(rest.deployment_branch_policy ? [{ type: 'branch_policy' }] : []),
  ];
  return { can_admins_bypass: true, deployment_branch_policy: null, ...rest, protection_rules };
}

function answerInEnvironment({ rules, branches, secrets }: Environment, route: string, body: Body): Answer {
  if (route === 'GET ') return [200, described(rules)];
  if (route === 'GET /secrets/public-key')
    return [200, { key_id: '1', key: Buffer.from(keys.publicKey).toString('base64') }];
  if (route.startsWith('PUT /secrets/')) {
    const opened = sodium.crypto_box_seal_open(
      Buffer.from(body.encrypted_value, 'base64'),
      keys.publicKey,
      keys.privateKey,
    );
    secrets[route.slice('PUT /secrets/'.length)] = Buffer.from(opened).toString();
    return [201, {}];
  }
  if (!route.endsWith('/deployment-branch-policies') || !rules.deployment_branch_policy?.custom_branch_policies)
    return notFound;
  if (route.startsWith('GET')) return [200, { total_count: branches.length, branch_policies: branches }];
  branches.push({ name: body.name, type: body.type });
  return [200, body];
}
