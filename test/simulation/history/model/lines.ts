/** The kinds of plan line that histories use. To add one, add a row to `lineKinds` and read its resources in `hosts/resources.ts`. */
import { demoAws } from '../../../../infra/simulator/aws/state.ts';
import type { Random } from '../../interleaving/random.ts';

export interface Line {
  readonly id: string;
  readonly kind: LineKindName;
  /** Names the resource. Without it, the op's default name applies. */
  readonly name?: string;
  readonly value?: string;
  /** Every scope declares the same resource, where it would otherwise get its own. */
  readonly shared?: boolean;
  /** Variables: ids of the lines whose connection strings they hold, and whether there is one more literal. A root can have one too. */
  readonly from?: readonly string[];
  readonly extra?: boolean;
  /** Variables: the line overrides its provider block with a second project. */
  readonly admin?: boolean;
  /** Variables: each environment has its own, where staging and canary would otherwise meet. */
  readonly apart?: boolean;
  /** Roots: the folder, the state that its backend names, `prevent_destroy`, and a module that cannot be found. */
  readonly path?: string;
  readonly state?: string;
  readonly guarded?: boolean;
  readonly broken?: boolean;
  /** Roots: `when_changed`. */
  readonly whenChanged?: boolean;
  /** Roots: one more resource, whose only argument is left unset. */
  readonly tags?: boolean;
  /** Objects: what deploys it. */
  readonly tool?: keyof typeof clusterOps;
  /** Roots that exist already: a Terragrunt unit that its `exclude` block switches off. Never generated. */
  readonly excluded?: boolean;
  /** Migrations: the value is in a second file, which the tool skips, rolls back, or applies on every run from an undeclared folder. Never generated. */
  readonly skipped?: 'silently' | 'failing' | 'outside';
  /** Migrations: one of the database's schemas never gets a second file. Never generated. */
  readonly lagging?: true;
}

export const skippedMigration = 'sql/2_skipped.sql';
export const laggingMigration = 'sql/3_lagging.sql';
export const outsideSql = 'views/totals.sql';

export type LineKindName =
  | 'database'
  | 'password'
  | 'variables'
  | 'root'
  | 'command'
  | 'service'
  | 'migration'
  | 'release'
  | 'object'
  | 'parameter'
  | 'cors'
  | 'hook'
  | 'route';

/** Where a plan is applied. `scope` is `main`, `pr-<number>` or `branch-<name>`. */
export interface Place {
  readonly repository: string;
  readonly environment: string;
  readonly scope: string;
  readonly branch: string;
}

/** A resource that a line asks for. */
export interface Declared {
  readonly key: string;
  readonly line: string;
  readonly value?: string;
  /** Its value must contain the value of this resource. */
  readonly from?: Declared;
  readonly defaultName?: true;
  /** The key under the default name of the pull request's branch. */
  readonly branchKey?: string;
  readonly guarded?: boolean;
}

/** The folder that holds a repository's Terraform states. */
export interface Backend {
  readonly folder: string;
}

interface LineKind {
  generate(random: Random, neighbours: readonly Line[]): Omit<Line, 'kind'>;
  /** The line in the plan file, without its id. */
  render(line: Line): object;
  files?(line: Line, backend: Backend): Record<string, string>;
  declares(line: Line, place: Place, neighbours: readonly Line[]): Declared[];
}

export const values: readonly string[] = ['one', 'two', 'three'];
export const states: readonly string[] = ['net', 'queue', 'spare'];

/** A changed value can move a line to the other project. Shared lines stay, so that scopes still meet often. */
export const isForAdmin = (shared: boolean | undefined, value: string): boolean => !shared && value === 'three';

/** A changed value can make a root generate its configuration, so a destroy needs the `setup` of its own release. */
const hasSetup = (value: string | undefined): boolean => value === 'two';

export const isProducer = ({ kind }: Line): boolean => kind === 'database' || kind === 'password';

/** `legacy` names a resource that exists before the history starts. */
const orLegacy = (random: Random, names: readonly string[]): string =>
  random.chance(0.1) ? 'legacy' : random.one(names);

function named({ id, kind, name }: Line, { environment, scope, branch }: Place, separator: string): Declared[] {
  if (name !== undefined) return [{ key: `${kind} ${name}`, line: id }];
  const keyIn = (where: string): string => `${kind} ${['lockkeeper', environment, where].join(separator)}`;
  return [
    {
      key: keyIn(scope),
      line: id,
      defaultName: true,
      ...(scope.startsWith('pr-') && { branchKey: keyIn(`branch-${branch}`) }),
    },
  ];
}

const variableOf = ({ name = '' }: Line, suffix = ''): string => `${name}${suffix && `_${suffix}`}`.toUpperCase();

/** A variable is named after its producer's resource, so that renaming that line does not rename it. */
export const suffixOf = (id: string): string => id.replace(/\d+$/, '');

const literalsOf = (line: Line): [string, string][] => [
  [variableOf(line), line.value ?? ''],
  ...(line.extra ? [[variableOf(line, 'extra'), 'on'] as [string, string]] : []),
];

function targetOf({ shared, apart }: Line, { environment, branch }: Place): string {
  if (shared) return 'preview *';
  if (apart) return `preview ${environment}-${branch}`;
  return environment === 'production' ? 'production *' : `preview ${branch}`;
}

type Params = (name: string, value: string) => object;

/** One resource with a name and a value. */
const namedKind = (kind: LineKindName, adapter: object, params: Params): LineKind => ({
  generate(random) {
    const name = random.one(['shop', 'blog']);
    return { id: `${name}-${kind}`, name, value: random.one(values), shared: random.chance(0.3) };
  },
  render: ({ name = '', value = '', shared }) => ({
    ...adapter,
    ...params(shared ? name : `${name}-\${ctx.env}-\${ctx.scope}`, value),
  }),
  declares: ({ id, name, value = '', shared }, { environment, scope }) => [
    { key: `${kind} ${shared ? name : `${name}-${environment}-${scope}`}`, line: id, value },
  ],
});

const aws = { adapter: 'aws', provider: { account: demoAws.account, region: 'eu-west-1' } };
const http = { adapter: 'http', api: 'gateway' };
export const httpHost = 'api.gateway.example';

const clusterOps = {
  helm: (chart: string): object => ({ adapter: 'helm', op: 'release', chart }),
  manifests: (folder: string): object => ({ adapter: 'kubernetes', op: 'manifests', path: `${folder}/templates` }),
};

export const lineKinds: Readonly<Record<LineKindName, LineKind>> = {
  database: {
    generate(random) {
      const name = orLegacy(random, ['reports', 'orders']);
      return random.chance(0.35) ? { id: 'db' } : { id: name, name };
    },
    render: ({ name }) => ({ adapter: 'neon', op: 'branch', name, ...(!name && { reset_on: '${ctx.git.sha}' }) }),
    declares: (line, place) => named(line, place, '/'),
  },
  /** Its connection string is a one-time output. */
  password: {
    generate: (random) => random.one([{ id: 'login' }, { id: 'login' }, { id: 'reader', name: 'reader' }]),
    render: ({ name }) => ({ adapter: 'planetscale', op: 'password', branch: 'main', name }),
    declares: (line, place) => named(line, place, '-'),
  },
  variables: {
    generate(random, neighbours) {
      const name = orLegacy(random, ['mode', 'site']);
      const from = neighbours.filter((line) => isProducer(line) && random.chance(0.6)).map(({ id }) => id);
      const value = random.one(values);
      const shared = name === 'legacy' || random.chance(0.35);
      const admin = isForAdmin(shared, value);
      return {
        id: `${name}-${admin ? 'admin' : 'vars'}`,
        name,
        value,
        admin,
        shared,
        from,
      };
    },
    render: (line) => ({
      adapter: 'vercel',
      op: 'env',
      ...(line.admin && { provider: { project: 'admin' } }),
      ...(line.apart && { target: 'preview', branch: '${ctx.env}-${ctx.git.branch}' }),
      ...(line.shared && { target: 'preview', branch: '*' }),
      values: Object.fromEntries([
        ...literalsOf(line),
        ...(line.from ?? []).map((id) => [variableOf(line, suffixOf(id)), { from: `${id}.connection_string` }]),
      ]),
    }),
    declares(line, place, neighbours) {
      const target = targetOf(line, place);
      const where = line.admin ? `${target} at admin` : target;
      const references = neighbours
        .filter(({ id }) => line.from?.includes(id))
        .flatMap((producer) => lineKinds[producer.kind].declares(producer, place, neighbours))
        .map((from) => ({ key: `variable ${variableOf(line, suffixOf(from.line))} ${where}`, line: line.id, from }));
      return [
        ...literalsOf(line).map(([name, value]) => ({ key: `variable ${name} ${where}`, line: line.id, value })),
        ...references,
      ];
    },
  },
  /** A root with one resource. A few get the state of another root, as after copying a backend block. */
  root: {
    generate(random) {
      const name = orLegacy(random, ['net', 'queue']);
      const state = name !== 'legacy' && random.chance(0.1) ? random.one(states) : name;
      return {
        id: `${name}-root`,
        name,
        path: `infra/${name}`,
        state,
        value: random.one(values),
        shared: name === 'legacy' || random.chance(0.3),
      };
    },
    render: ({ name = '', path, value, shared, excluded, extra, whenChanged }) => ({
      adapter: 'terraform',
      op: 'root',
      tool: excluded ? 'terragrunt' : 'tofu',
      path,
      ...(!shared && { workspace: '${ctx.env}-${ctx.scope}' }),
      ...(hasSetup(value) && { setup: ['cp', 'main.tf.in', 'main.tf'] }),
      ...(whenChanged && { when_changed: true }),
      variables: { [name]: value, ...(extra && { extra: 'on' }) },
    }),
    files: ({ name, path, state, value, guarded, broken, excluded, extra, tags }, { folder }) => ({
      ...(excluded && { [`${path}/terragrunt.hcl`]: 'exclude {\n  if = true\n  actions = ["all"]\n}\n' }),
      [`${path}/main.tf${hasSetup(value) ? '.in' : ''}`]: [
        `terraform {\n  backend "local" {\n    path = "${folder}/${state}/default/terraform.tfstate"\n    workspace_dir = "${folder}/${state}"\n  }\n}`,
        `variable "${name}" {}`,
        `resource "terraform_data" "${name}" {\n  input = var.${name}\n  lifecycle {\n    prevent_destroy = ${guarded === true}\n  }\n}`,
        ...(extra ? ['variable "extra" {}', 'resource "terraform_data" "extra" {\n  input = var.extra\n}'] : []),
        ...(tags ? ['resource "terraform_data" "tags" {}'] : []),
        ...(broken ? ['module "parts" {\n  source = "../missing"\n}'] : []),
        '',
      ].join('\n'),
    }),
    declares(
      { id, name, state, value = '', shared, guarded = false, excluded, extra, tags },
      { repository, environment, scope },
    ) {
      const root = `root ${repository}/${state}/${shared ? 'default' : `${environment}-${scope}`}`;
      return [
        { key: `${root} ${name}`, line: id, ...(excluded ? { guarded: true } : { value, guarded }) },
        ...(extra ? [{ key: `${root} extra`, line: id, value: 'on' }] : []),
        ...(tags ? [{ key: `${root} tags`, line: id }] : []),
      ];
    },
  },
  /** A Helm release with one object. Both repositories use one cluster. */
  release: {
    generate(random) {
      const name = random.one(['shop', 'blog']);
      return { id: `${name}-release`, name, value: random.one(values), shared: random.chance(0.3) };
    },
    render: ({ name, value, shared }) => ({
      adapter: 'helm',
      op: 'release',
      chart: 'chart',
      name,
      namespace: shared ? 'shared' : '${ctx.env}-${ctx.scope}',
      kubeconfig: { secret: 'env://KUBECONFIG' },
      values: { mode: value },
    }),
    declares: ({ id, name, value = '', shared }, { environment, scope }) => [
      { key: `release ${shared ? 'shared' : `${environment}-${scope}`}/${name}`, line: id, value },
    ],
  },
  /** A ConfigMap in a real cluster. Its release has the line's id as its name, so a rename, a swap or another tool moves it. */
  object: {
    generate(random) {
      const name = random.one(['shop', 'blog']);
      return { id: `${name}-object`, name, value: random.one(values), tool: random.one(['helm', 'manifests']) };
    },
    render: ({ id, tool = 'helm' }) => ({
      ...clusterOps[tool](`charts/${id}`),
      name: id,
      namespace: 'history-${ctx.env}-${ctx.scope}',
      kubeconfig: { secret: 'env://CLUSTER' },
      wait: false,
    }),
    files: ({ id, name, value }) => ({
      [`charts/${id}/Chart.yaml`]: `apiVersion: v2\nname: ${id}\nversion: 1.0.0\n`,
      [`charts/${id}/templates/map.yaml`]: `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\ndata: { value: ${value} }\n`,
    }),
    declares: ({ id, name, value = '' }, { environment, scope }) => [
      { key: `object history-${environment}-${scope}/${name}`, line: id, value },
    ],
  },
  parameter: namedKind('parameter', aws, (name, value) => ({ op: 'ssm_parameter', name, value })),
  /** All scopes edit the one list of a bucket. */
  cors: namedKind('cors', aws, (name, value) => ({
    op: 's3_cors_rule',
    bucket: demoAws.bucket,
    name,
    origins: [`https://${value}`],
    methods: ['GET'],
  })),
  /** A PUT replaces the object, so each update must send back `team`, which the line does not manage. */
  hook: namedKind('hook', http, (name, value) => ({
    op: 'resource',
    find: { path: '/hooks', list_path: '/items', match: { name } },
    read: { path: '/hooks/{id}' },
    create: { path: '/hooks', body: { team: 'platform' } },
    update: { method: 'PUT' },
    fields: { value },
  })),
  /** All scopes edit one list, in an object that a PUT replaces. */
  route: namedKind('route', http, (name, value) => ({
    op: 'list_item',
    parent: { path: '/config', method: 'PUT' },
    list_path: '/routes',
    key_field: 'name',
    item: { name, value },
  })),
  /** Deploys the value in its watched file to an app per branch, which its `destroy` deletes. */
  command: {
    generate(random) {
      const name = random.one(['api', 'worker']);
      return { id: `${name}-app`, name, value: random.one(values) };
    },
    render: ({ name }) => ({
      adapter: 'command',
      op: 'run',
      run: ['deploy', name],
      destroy: ['remove', name],
      outputs: ['id'],
      env: { PLACE: '${ctx.env} ${ctx.git.branch}' },
      when_changed: [`${name}.txt`],
    }),
    files: ({ name, value }, { folder }) => ({ [`${name}.txt`]: `${folder.split('/').at(-1)} ${value}` }),
    declares: ({ id, name, value = '' }, { repository, environment, branch }) => [
      { key: `app ${repository} ${name} ${environment} ${branch}`, line: id, value },
    ],
  },
  /** One migration, which a changed value edits. Each place has its own schema in the database of `from`. */
  migration: {
    generate: (random, neighbours) => ({
      id: 'schema',
      value: random.one(values),
      from: neighbours.flatMap(({ id, kind }) => (kind === 'database' ? id : [])).slice(-1),
    }),
    render: ({ from: [database] = [], skipped, value }) => ({
      adapter: 'command',
      op: 'run',
      run: ['migrate', 'schema', ...(skipped === 'failing' && value !== 'one' ? ['--fail'] : [])],
      migrations: 'sql',
      outputs: ['schema'],
      env: {
        PLACE: '${ctx.env} ${ctx.git.branch}',
        ...(database && { BRANCH: { from: `${database}.branch_id` }, RESET: { from: `${database}.last_reset` } }),
      },
    }),
    files: ({ value = '', skipped, lagging }, { folder }) => ({
      ...(lagging && { [laggingMigration]: 'lagging' }),
      'sql/1_schema.sql': skipped ? 'base' : value,
      ...(skipped &&
        (skipped === 'outside' ? { [outsideSql]: `CREATE VIEW ${value}` } : { [skippedMigration]: value })),
      'schema.txt': `${folder.split('/').at(-1)}`,
    }),
    declares: () => [],
  },
  /** Deploys one app for all scopes of an environment. Its `destroy` takes a while. */
  service: {
    generate: () => ({ id: 'gateway-app', name: 'gateway' }),
    render: ({ name }) => ({
      adapter: 'command',
      op: 'run',
      run: ['deploy', name],
      destroy: ['remove', name],
      env: { PLACE: '${ctx.env}', SERVICE: name },
      when_changed: [`${name}.txt`],
    }),
    files: ({ name }, { folder }) => ({ [`${name}.txt`]: `${folder.split('/').at(-1)} up` }),
    declares: ({ id, name }, { repository, environment }) => [
      { key: `app ${repository} ${name} ${environment}`, line: id },
    ],
  },
};

export const declaredBy = (lines: readonly Line[], place: Place): Declared[] =>
  lines.flatMap((line) => lineKinds[line.kind].declares(line, place, lines));
