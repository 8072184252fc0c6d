import { alphanumeric, type Source } from '../state/ids.ts';

export interface PlanetScaleState {
  branches: PlanetScaleBranch[];
  readonly settings: { unknownProjects: 'refuse' | 'make'; provisionMs: number; pageSize: number };
}

export interface PlanetScaleBranch {
  readonly id: string;
  /** `<organization>/<database>`. */
  readonly database: string;
  name: string;
  readonly parent: string | null;
  kind: 'mysql' | 'postgresql';
  production: boolean;
  protected: boolean;
  readonly createdAt: number;
  passwords: PlanetScalePassword[];
}

/** The plain text is not kept. */
export interface PlanetScalePassword {
  readonly id: string;
  readonly name: string;
  readonly role: string;
  readonly username: string;
  readonly createdAt: number;
}

export const demoDatabase = { organization: 'acme', database: 'storefront' } as const;

export const mainBranch = (id: string, database: string): PlanetScaleBranch => ({
  id,
  database,
  name: 'main',
  parent: null,
  kind: 'mysql',
  production: true,
  protected: false,
  createdAt: 0,
  passwords: [],
});

export const demoPlanetScale = (): PlanetScaleState => ({
  settings: { unknownProjects: 'refuse', provisionMs: 10_000, pageSize: 100 },
  branches: [mainBranch('m41nbr4nch00', `${demoDatabase.organization}/${demoDatabase.database}`)],
});

export function addBranch(
  world: { planetscale: PlanetScaleState; source: Source },
  parent: PlanetScaleBranch,
  name: string,
  createdAt: number,
): PlanetScaleBranch {
  const branch = {
    ...parent,
    id: alphanumeric(world.source, 12),
    name,
    parent: parent.name,
    production: false,
    protected: false,
    createdAt,
    passwords: [],
  };
  world.planetscale.branches.push(branch);
  return branch;
}

export function addPassword(
  source: Source,
  branch: PlanetScaleBranch,
  given: Pick<PlanetScalePassword, 'name' | 'role' | 'createdAt'>,
): PlanetScalePassword {
  const password = { ...given, id: alphanumeric(source, 12), username: alphanumeric(source, 20) };
  branch.passwords.push(password);
  return password;
}
