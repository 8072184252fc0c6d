import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { alphanumeric, type Source } from '../kit/ids.ts';
import { milliseconds, pageSize, unknownProjects } from '../kit/settings.ts';

export const settings = z.strictObject({ unknownProjects, provisionMs: milliseconds, pageSize });

export interface PlanetScaleState {
  branches: PlanetScaleBranch[];
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<PlanetScaleState>;

export interface PlanetScaleBranch {
  readonly id: string;
  /** `<organization>/<database>`. */
  readonly database: string;
  name: string;
  readonly parent: string | null;
  kind: 'mysql' | 'postgresql';
  production: boolean;
  protected: boolean;
  /** Chosen as the database's default branch, in place of the root. */
  default?: boolean;
  readonly createdAt: number;
  passwords: PlanetScalePassword[];
  /** The deploy requests into this branch. */
  deployRequests?: PlanetScaleDeployRequest[];
}

export interface PlanetScaleDeployRequest {
  readonly id: string;
  readonly number: number;
  readonly branch: string;
  readonly branchId: string;
  readonly autoDeleteBranch: boolean;
  state: 'open' | 'closed';
  readonly createdAt: number;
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

export function addBranch(ctx: Context, parent: PlanetScaleBranch, name: string, createdAt: number): PlanetScaleBranch {
  const fresh = mainBranch(alphanumeric(ctx.source, 12), parent.database);
  const branch = { ...fresh, name, parent: parent.name, kind: parent.kind, production: false, createdAt };
  ctx.state.branches.push(branch);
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
