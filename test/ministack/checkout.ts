import { type Clone, cloned } from '../../functions/cli/checkout/clone.fixture.ts';
import { check } from '../../functions/demo/context/chapter.ts';
import { canaries } from '../../functions/demo/harness/harness.ts';
import type { Sim } from '../../infra/simulator/sim.ts';
import type { Agent } from '../e2e/mcp-agent.ts';
import type { UiClient } from '../support/ui/client.ts';
import { installationName } from './cdk.ts';
import { withConsole } from './console.ts';
import type { Endpoint } from './endpoint.ts';
import { lockkeeper, lockkeeperMcp, type ProcessResult, startConsole } from './lockkeeper.ts';
import type { Person } from './person.ts';

/** The fields of `--json` output that these tests read. */
export interface Document {
  readonly ok: boolean;
  readonly error?: { readonly code: string; readonly message: string; readonly hint?: string };
  readonly [field: string]: unknown;
}

/** A user's clone, whose pushes are mirrored to the simulated GitHub. */
export interface Checkout extends Pick<Clone, 'folder' | 'git' | 'write' | 'commit' | 'remove'> {
  /** Commits and pushes files. Returns the commit. */
  push(branch: string, files: Readonly<Record<string, string>>): string;
  /** Runs a CLI command as the given user, or as the root user. */
  type(person: Person | undefined, ...args: string[]): Promise<ProcessResult>;
  /** Connects an agent that has the given user's credentials. */
  agent(person: Person, installation: string): Promise<Agent>;
  /** Uses the web console as the given user. */
  browse<T>(person: Person, use: (ui: UiClient) => Promise<T>): Promise<T>;
  /** Runs a CLI command with `--json`. */
  json(
    person: Person | undefined,
    ...args: string[]
  ): Promise<{ readonly exit: number | null; readonly document: Document }>;
}

export function checkoutOf(endpoint: Endpoint, sim: Sim): Checkout {
  const clone = cloned({ 'README.md': 'The storefront\n' });
  const type: Checkout['type'] = async (person, ...args) => {
    const ended = await lockkeeper(endpoint, args, person?.credentials ?? {}, clone.folder);
    const secrets = [
      ...Object.values(canaries),
      ...(person ? [person.credentials['AWS_SECRET_ACCESS_KEY'], person.credentials['AWS_SESSION_TOKEN']] : []),
    ];
    check(
      !secrets.some((secret) => secret && `${ended.stdout}${ended.stderr}`.includes(String(secret))),
      `lockkeeper ${args.join(' ')} prints no secret (I1)`,
    );
    return ended;
  };
  return {
    ...clone,
    push(branch, files) {
      clone.git('checkout', '--quiet', ...(clone.git('branch', '--list', branch) === '' ? ['-b'] : []), branch);
      const sha = clone.commit(files);
      clone.git('push', '--quiet', 'origin', branch);
      sim.control.edit('github.push', { branch, files: { ...files }, sha });
      return sha;
    },
    type,
    agent: (person, installation) => lockkeeperMcp(endpoint, installation, person.credentials, clone.folder),
    browse: (person, use) =>
      withConsole(startConsole(endpoint, installationName, person.credentials, clone.folder), use),
    async json(person, ...args) {
      const { exit, stdout, stderr } = await type(person, ...args, '--json');
      if (!stdout.startsWith('{'))
        throw new Error(`lockkeeper ${args.join(' ')} printed no document (${exit}): ${stderr}`);
      return { exit, document: JSON.parse(stdout) as Document };
    },
  };
}
