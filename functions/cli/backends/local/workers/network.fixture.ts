import type { Transport } from '../../../../../shared/http/checked-fetch.ts';
import type { PurposeName } from '../../../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import { type LocalNetwork, localNetwork } from './network.ts';

/**
 * The network of a repository whose default branch has the commits `older` and `tip`. A commit's plan file is its name and a line
 * break, and a stored plan file is its key.
 * @param files at the tip. Tests may change them.
 */
export function networkOf(files: Readonly<Record<string, string>>, transport: Transport): LocalNetwork {
  const codeHost: Pick<Ports['codeHost'], 'defaultTip' | 'ancestry' | 'file'> = {
    defaultTip: async () => 'tip',
    ancestry: async (_repository, commit) => (commit === 'older' ? 'behind' : 'ahead'),
    async file(_repository, path, commit) {
      if (path === 'release.plan.yaml') return Buffer.from(`${commit}\n`);
      return commit === 'tip' && files[path] !== undefined ? Buffer.from(files[path]) : undefined;
    },
  };
  return localNetwork({ codeHost, objects: { get: async (body: string) => ({ body }) } } as Ports, transport);
}

export const policyWith = (hosts: Readonly<Record<string, readonly object[]>>): Record<string, string> => ({
  'lockkeeper.yaml': JSON.stringify({
    version: 1,
    environments: Object.fromEntries(Object.entries(hosts).map(([name, private_hosts]) => [name, { private_hosts }])),
  }),
});

export interface RunFacts extends Partial<Pick<Run, 'environment' | 'scope' | 'commit' | 'phase'>> {
  readonly purpose?: PurposeName;
  /** The plan file on disk. */
  readonly text?: string;
}

/** By default, an apply of the tip to production. */
export const runOf = ({ purpose = 'apply', commit = 'tip', text = `${commit}\n`, ...rest }: RunFacts = {}): Run =>
  ({
    id: JSON.stringify([purpose, commit, text, rest.environment, rest.scope]),
    repository: { defaultBranch: 'main' },
    environment: 'production',
    scope: 'main',
    commit,
    plan: { name: 'main', path: 'release.plan.yaml', object: text },
    request: { purpose: { name: purpose } },
    ...rest,
  }) as Run;
