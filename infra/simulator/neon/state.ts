import { z } from 'zod';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { SimContext } from '../kit/context.ts';
import { seededAt } from '../kit/demo.ts';
import { milliseconds, pageSize, unknownProjects } from '../kit/settings.ts';

export const settings = z.strictObject({
  pageSize,
  /** Duration of operations, during which writes return 423. */
  operationMs: milliseconds,
  unknownProjects,
  /** The most root branches in a project: 3 on Neon's free plan, which is the default. */
  rootBranches: z.number().int().positive().optional(),
  /** The most branches in a project. Default: no limit. */
  branches: z.number().int().positive().optional(),
  /** Default: true. */
  storePasswords: z.boolean().optional(),
  /** Connection strings lead to the Unix socket in `<socketFolder>/<serverOf(branch id)>`, where a test runs PostgreSQL. */
  socketFolder: z.string().optional(),
  /** Every endpoint is `localhost` at this port instead, where a test forwards to one branch. */
  localPort: z.number().int().positive().optional(),
});

/** Simulated Neon state. Times are in epoch ms. */
export interface NeonState {
  readonly projects: NeonProject[];
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<NeonState>;

export interface NeonProject {
  readonly id: string;
  readonly name: string;
  readonly region: string;
  readonly createdAt: number;
  readonly branches: NeonBranch[];
  readonly operations: NeonOperation[];
}

export interface NeonBranch {
  readonly id: string;
  name: string;
  readonly parentId: string | undefined;
  /** For a schema-only branch, which has no parent: where its schema came from. The API does not show this. */
  readonly schemaFrom?: string;
  /** The latest restore, and the branch whose data it copied. */
  restored?: { readonly at: number; readonly from: string };
  expiry?: { at: number; readonly afterMs: number };
  /** Its endpoints are at 127.0.0.1 and this port, where a test runs PostgreSQL. */
  port?: number;
  readonly isDefault: boolean;
  protected: boolean;
  readonly createdAt: number;
  updatedAt: number;
  readonly readyAt: number;
  readonly annotation: Record<string, string>;
  readonly endpoints: NeonEndpoint[];
  readonly roles: NeonRole[];
  readonly databases: NeonDatabase[];
}

export interface NeonEndpoint {
  readonly id: string;
  readonly type: 'read_write' | 'read_only';
  readonly createdAt: number;
}

export interface NeonRole {
  readonly name: string;
  password: string;
  /** Neon does not have the password, as may happen if it was set with SQL. */
  unstored?: boolean;
  readonly createdAt: number;
}

export interface NeonDatabase {
  readonly id: number;
  readonly name: string;
  readonly owner: string;
  readonly createdAt: number;
}

export interface NeonOperation {
  readonly id: string;
  readonly branchId: string;
  readonly endpointId: string | undefined;
  readonly action: 'create_branch' | 'start_compute' | 'suspend_compute' | 'delete_timeline' | 'apply_config';
  readonly createdAt: number;
  readonly doneAt: number;
  /** Started through the API and not polled yet: it counts as running even if it takes no time. */
  unpolled?: boolean;
}

/** Not the id itself, because Lockkeeper would then mask the id as a part of the connection string. */
export const serverOf = (branchId: string): string => sha256(branchId).slice(0, 12);

export const neonIds = {
  neonProject: 'calm-river-12345678',
  neonRootBranch: 'br-broad-sun-a1b2c3d4',
  neonDatabase: 'neondb',
  neonRole: 'neondb_owner',
} as const;

/** A project with Neon's defaults: a `main` branch, an endpoint, a role and a database. */
export const newProject = (
  id: string,
  name: string,
  createdAt: number,
  main: { id: string; endpoint: string; password: string; database: number },
): NeonProject => ({
  id,
  name,
  region: 'aws-eu-central-1',
  createdAt,
  operations: [],
  branches: [
    {
      id: main.id,
      name: 'main',
      parentId: undefined,
      isDefault: true,
      protected: false,
      createdAt,
      updatedAt: createdAt,
      readyAt: createdAt,
      annotation: {},
      endpoints: [{ id: main.endpoint, type: 'read_write', createdAt }],
      roles: [{ name: neonIds.neonRole, password: main.password, createdAt }],
      databases: [{ id: main.database, name: neonIds.neonDatabase, owner: neonIds.neonRole, createdAt }],
    },
  ],
});

export const demoNeon = (): NeonState => ({
  settings: { pageSize: 10_000, operationMs: 0, unknownProjects: 'refuse' },
  projects: [
    newProject(neonIds.neonProject, 'storefront', seededAt, {
      id: neonIds.neonRootBranch,
      endpoint: 'ep-still-lake-e5f6g7h8',
      password: 'npg_m41nBr4nchP4ssw0',
      database: 900_000,
    }),
  ],
});
