/** Simulated Vercel state. Times are in epoch ms. */
export interface VercelState {
  /** Teams whose project was deleted. */
  emptyTeams?: readonly string[];
  readonly projects: VercelProject[];
  readonly settings: VercelSettings;
}

export interface VercelSettings {
  /** How long a variable write blocks the next one in its project. */
  updateMs?: number;
  /** Caps the requested page size. */
  pageSize: number;
  /** Whether lists honor `decrypt=true`. */
  decryptLists: boolean;
  /** Names that a write of variables refuses, each as an entry under `failed`. */
  refuseKeys: string[];
  /** With `auto`, a push or the first query about a commit starts a build. */
  builds: 'auto' | 'never';
  /** The build result after `outcomeMs`. With `wait`, builds run until an edit finishes them. */
  outcome: 'wait' | 'READY' | 'ERROR' | 'CANCELED';
  outcomeMs: number;
  /** Whether an unknown project returns 404 or is created on demand. */
  unknownProjects: 'refuse' | 'make';
  /** Branches that the linked repository lacks. Any other counts as pushed (V13). */
  unpushedBranches?: string[];
  /** No branch is the production branch, so that `--sim` works on all of them. */
  anyBranch?: boolean;
  /** The token's role cannot see production variables. */
  hideProduction?: boolean;
  /** What a team that requires sensitive variables does with other types. */
  enforceSensitive?: 'refuse' | 'convert';
  /** Lists leave out variables younger than this. */
  listLagMs?: number;
  promotionFails?: boolean;
}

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
  /** Absent means true. */
  autoAssignCustomDomains?: boolean;
  /** Names; the id of each is `env_<name>`. */
  customEnvironments?: string[];
  /** Id of the deployment that serves production. */
  live?: string;
  /** Set if the project uses rolling releases. Holds deployment ids. */
  rollingRelease?: { readonly canary?: string | undefined; readonly queued?: string };
  promotion?: {
    readonly toDeploymentId: string;
    readonly requestedAt: number;
    jobStatus: 'in-progress' | 'succeeded' | 'failed';
  };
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
  | 'QUEUED'
  | 'INITIALIZING'
  | 'BUILDING'
  | 'READY'
  | 'ERROR'
  | 'CANCELED'
  | 'BLOCKED'
  | 'DELETED';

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
