/** One repository's settings at GitHub, through the user's `gh`. Bodies and secrets go to its stdin, never its arguments. */
import { z } from 'zod';
import { codedError, type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import { hostedAddress } from '../../../shared/platform/git/remote-address.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import { type GhResult, ghResult } from '../checkout/git/gh.ts';
import { localGit } from '../checkout/git/local-git.ts';
import type { Context } from '../model/context.ts';
import { type Gh, requireSignIn } from './sign-in.ts';

/** Paths start at the repository, or at the API's root if they begin with a slash. Methods throw CODE_HOST. */
export interface SettingsApi {
  /** `host/owner/name`, as it is named today. */
  readonly address: string;
  readonly defaultBranch: string;
  readonly hasOrganization: boolean;
  /** For a fork, its parent's address. */
  readonly parent: string | undefined;
  /** Undefined if there is no such thing. */
  find<T>(path: string, shape: z.ZodType<T>): Promise<T | undefined>;
  /** Every page of the list in the answer's `field`. */
  list<T>(path: string, field: string, shape: z.ZodType<T>): Promise<T[]>;
  /** False if GitHub answers 422, as it does for a rule that the repository's plan lacks. */
  send(method: 'PUT' | 'POST' | 'PATCH', path: string, body: object): Promise<boolean>;
  setSecret(environment: string, name: string, value: string): Promise<void>;
  setVariable(name: string, value: string): Promise<void>;
}

export const githubRequirements: string =
  'A private repository needs GitHub Pro or Team for environments, and Enterprise for required reviewers. ' +
  '`gh` needs an administrator of the repository, and the `repo` scope.';

const repositoryShape = z.object({
  full_name: z.string(),
  default_branch: z.string(),
  owner: z.object({ type: z.string() }).optional(),
  parent: z.object({ full_name: z.string() }).nullish(),
  permissions: z.object({ admin: z.boolean() }).optional(),
});

/**
 * @param named `[host/]owner/name`, in place of the git remote.
 * @throws LockkeeperError USAGE, CODE_HOST
 */
export async function connectSettings(context: Context, named?: string): Promise<SettingsApi> {
  const { environment, redactor, signal } = context;
  const [host, name] = await addressOf(context, named);
  const gh: Gh = async (args, input = '') => {
    const result = await ghResult(args, { environment, input, timeout: 60_000 });
    if (signal.aborted) throw new Interrupted(undefined, 'Run the command again to continue.');
    return { ...result, stderr: redactor.mask(result.stderr) };
  };
  await requireSignIn(gh, host, environment);
  const found = await requestsTo(gh, host, name).find(`/repos/${name}`, repositoryShape);
  if (!found || found.permissions?.admin === false)
    throw codedError(
      'CODE_HOST',
      `\`gh\` is not signed in as an administrator of ${host}/${name}.`,
      githubRequirements,
    );
  const { full_name: current, default_branch: defaultBranch } = found;
  return {
    address: `${host}/${current}`,
    defaultBranch,
    hasOrganization: found.owner?.type !== 'User',
    parent: found.parent ? `${host}/${found.parent.full_name}` : undefined,
    ...requestsTo(gh, host, current),
  };
}

async function addressOf({ cwd, environment, reader }: Context, named: string | undefined): Promise<[string, string]> {
  const address = named ?? hostedAddress((await localGit(cwd))?.remote ?? '') ?? '';
  const pattern = /^(?:(?:ssh\.(?=github\.com\/)|www\.)?(\w[\w.-]*)\/)?(\w[\w-]*\/[\w.-]+)$/;
  const [, host = environment['GH_HOST'] || 'github.com', name] = pattern.exec(address) ?? [];
  if (name) return [host, name];
  throw usageError(
    `${named === undefined ? 'The git remote' : '--github'} names no repository on GitHub.`,
    reader.command === 'doctor'
      ? 'Run this in a clone whose remote `origin` is the repository on GitHub.'
      : { verb: 'state-init', flags: { github: { blank: 'owner/name' } }, to: 'name it' },
  );
}

const hasStatus = ({ ok, stderr }: GhResult, status: number): boolean => !ok && stderr.includes(`HTTP ${status}`);

const failed = (what: string, reason: string): LockkeeperError =>
  codedError('CODE_HOST', `${what} failed: ${reason.trim().slice(0, 300) || 'gh gave no answer'}`, githubRequirements);

function requestsTo(
  gh: Gh,
  host: string,
  name: string,
): Omit<SettingsApi, 'address' | 'defaultBranch' | 'hasOrganization' | 'parent'> {
  const api = (path: string): string[] => [
    'api',
    '--hostname',
    host,
    path.startsWith('/') ? path.slice(1) : `repos/${name}/${path}`,
  ];
  async function find<T>(path: string, shape: z.ZodType<T>): Promise<T | undefined> {
    const result = await gh(api(path));
    if (hasStatus(result, 404)) return undefined;
    const parsed = shape.safeParse(tryParseObject(result.stdout));
    if (result.ok && parsed.success) return parsed.data;
    throw failed(`GET ${path}`, result.ok ? 'the answer has an unknown form' : result.stderr);
  }
  const write = (method: string, path: string, body: object): Promise<GhResult> =>
    gh([...api(path), '--method', method, '--input', '-'], JSON.stringify(body));
  return {
    find,
    async list<T>(path: string, field: string, shape: z.ZodType<T>) {
      const all: T[] = [];
      for (let page = 1; ; page++) {
        const items = (await find(`${path}?per_page=100&page=${page}`, z.object({ [field]: z.array(shape) })))?.[field];
        if (!items) throw failed(`GET ${path}`, 'not found');
        all.push(...items);
        if (items.length < 100) return all;
      }
    },
    async send(method, path, body) {
      const result = await write(method, path, body);
      if (result.ok || hasStatus(result, 422)) return result.ok;
      throw failed(`${method} ${path}`, result.stderr);
    },
    async setSecret(environment, secret, value) {
      const args = ['secret', 'set', secret, `--env=${environment}`];
      const { ok, stderr } = await gh([...args, '--repo', `${host}/${name}`], value);
      if (!ok) throw failed(`gh ${args.join(' ')}`, stderr);
    },
    // Not `gh variable set`, which the gh of Debian 12 lacks.
    async setVariable(variable, value) {
      const body = { name: variable, value };
      const created = await write('POST', 'actions/variables', body);
      const result = hasStatus(created, 409) ? await write('PATCH', `actions/variables/${variable}`, body) : created;
      if (!result.ok) throw failed(`Setting the variable ${variable}`, result.stderr);
    },
  };
}
