import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import { demoRepository, seededAt } from '../kit/demo.ts';
import { milliseconds, pageSize, unknownProjects } from '../kit/settings.ts';

export const settings = z.strictObject({
  pageSize,
  /** Whether lists honor `decrypt=true`. */
  decryptLists: z.boolean(),
  /** Branches that the linked repository lacks. Any other counts as pushed (V13). */
  unpushedBranches: z.array(z.string()).optional(),
  /** No branch is the production branch, so that `--sim` works on all of them. */
  anyBranch: z.boolean().optional(),
  /** Apex domains that another account holds, and whose TXT challenge is not met. */
  unprovenDomains: z.array(z.string()).optional(),
  /** The token's role cannot see production variables. */
  hideProduction: z.boolean().optional(),
  /** What a team that requires sensitive variables does with other types. */
  enforceSensitive: z.enum(['refuse', 'convert']).optional(),
  /** Lists leave out variables younger than this. */
  listLagMs: milliseconds.optional(),
  /** The Hobby plan rolls back by one deployment only. */
  hobby: z.boolean().optional(),
  promotionFails: z.boolean().optional(),
  /** Names that a write of variables refuses, each as an entry under `failed`. */
  refuseKeys: z.array(z.string()),
  /** With `auto`, a push or the first query about a commit starts a build. */
  builds: z.enum(['auto', 'never']),
  /** The build result after `outcomeMs`. With `wait`, builds run until an edit finishes them. */
  outcome: z.enum(['wait', 'READY', 'ERROR', 'CANCELED']),
  outcomeMs: milliseconds,
  /** How long a variable write blocks the next one in its project. */
  updateMs: milliseconds.optional(),
  unknownProjects,
});

/** Simulated Vercel state. Times are in epoch ms. */
export interface VercelState {
  /** Teams whose project was deleted. */
  emptyTeams?: readonly string[];
  readonly projects: VercelProject[];
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<VercelState>;

export interface VercelProject {
  updatingUntil?: number;
  readonly id: string;
  readonly name: string;
  readonly accountId: string;
  readonly createdAt: number;
  /** The repository whose pushes are built; undefined: none is linked. */
  readonly link: VercelLink | undefined;
  readonly variables: VercelVariable[];
  readonly deployments: VercelDeployment[];
  domains?: readonly VercelDomain[];
  /** Absent means true. */
  autoAssignCustomDomains?: boolean;
  /** Names; the id of each is `env_<name>`. */
  customEnvironments?: string[];
  /** Id of the deployment that serves production. */
  live?: string;
  /** Set if the project uses rolling releases. Holds deployment ids. */
  rollingRelease?: { readonly canary?: string | undefined; readonly queued?: string; readonly aborted?: true };
  promotion?: {
    /** Absent for a promotion. */
    readonly type?: 'rollback';
    readonly toDeploymentId: string;
    readonly requestedAt: number;
    jobStatus: 'in-progress' | 'succeeded' | 'failed';
  };
}

/** Serves production unless it has a branch, a redirect or a custom environment. */
export interface VercelDomain {
  readonly name: string;
  readonly gitBranch?: string | null | undefined;
  readonly redirect?: string | undefined;
  readonly customEnvironmentId?: string | undefined;
  readonly createdAt: number;
  updatedAt: number;
  verified: boolean;
}

export interface VercelLink {
  readonly org: string;
  readonly repo: string;
  readonly repoId: number;
  readonly productionBranch: string;
}

export type VercelTarget = 'production' | 'preview' | 'development';

export interface VercelVariable {
  readonly id: string;
  readonly key: string;
  value: string;
  type: 'encrypted' | 'sensitive' | 'plain' | 'system';
  visibility?: 'secret';
  target: VercelTarget[];
  readonly customEnvironmentIds?: readonly string[];
  /** Undefined: every branch. */
  readonly gitBranch: string | undefined;
  comment: string | undefined;
  readonly createdAt: number;
  updatedAt: number;
}

export type ReadyState =
  'QUEUED' | 'INITIALIZING' | 'BUILDING' | 'READY' | 'ERROR' | 'CANCELED' | 'BLOCKED' | 'DELETED';

export interface VercelDeployment {
  readonly id: string;
  readonly url: string;
  readonly sha: string;
  readonly branch: string;
  /** Null: a preview. */
  readonly target: 'production' | null;
  readonly source: 'git' | 'redeploy' | 'api-trigger-git-deploy';
  readonly createdAt: number;
  /** The state it has until `finishAt`; the outcome from then on. */
  state: ReadyState;
  finishAt: number | undefined;
  outcome: ReadyState;
  errorMessage: string | undefined;
  readonly meta?: Readonly<Record<string, unknown>>;
  readonly customEnvironmentId?: string;
  /** A production build that does not go live until it is promoted. */
  staged?: boolean;
}

export const vercelIds = {
  vercelProject: 'prj_Qm4tT8cVb2XyLw6RkZs1HdNf3PaE',
  vercelProjectName: 'storefront',
  vercelTeam: 'team_7GhJk2LmNp4QrSt6UvWx8YzA',
} as const;

const { owner: org, repository: repo, repositoryId: repoId } = demoRepository;

export const demoVercel = (): VercelState => ({
  settings: {
    pageSize: 100,
    decryptLists: false,
    refuseKeys: [],
    builds: 'auto',
    outcome: 'wait',
    outcomeMs: 0,
    unknownProjects: 'refuse',
  },
  projects: [
    {
      id: vercelIds.vercelProject,
      name: vercelIds.vercelProjectName,
      accountId: vercelIds.vercelTeam,
      createdAt: seededAt,
      link: { org, repo, repoId, productionBranch: 'main' },
      variables: [
        {
          id: 'kQ8sLw2mZx4Tn6Vb',
          key: 'NEXT_PUBLIC_SITE_NAME',
          value: 'Acme Storefront',
          type: 'plain',
          target: ['production', 'preview', 'development'],
          gitBranch: undefined,
          comment: undefined,
          createdAt: seededAt,
          updatedAt: seededAt,
        },
      ],
      deployments: [],
    },
  ],
});
