import type { Params } from '../../model/config/plan.ts';
import type { Op } from '../../model/op/op.ts';

/** How the `init` command detects a provider, and what that adds to the starter plan. */
export interface Starter {
  /** What `init` calls the provider. Default: the adapter's title. */
  readonly title?: string;
  /** Any of these packages, files or variables indicates the provider. */
  readonly packages: RegExp;
  readonly files: readonly string[];
  readonly variables: readonly string[];
  /** Variables that belong to the provider's tooling rather than to the application. */
  readonly tooling?: RegExp;
  /** Returns a product's name if the project uses one of the provider's that no op supports. */
  unsupported?(project: ProjectFiles): string | undefined;
  /** Set if its packages and files serve several products. Only the one that its lines are for gets any. */
  readonly product?: {
    readonly name: string;
    isShown(project: ProjectFiles): boolean;
    /** How to get its lines, as the end of a sentence. */
    readonly remedy: string;
  };
  /** Values for `settings`, from the files of the provider's CLI. */
  ids?(project: ProjectFiles): Readonly<Record<string, unknown>>;
  /** Part of the plan if no provider is detected. */
  readonly isExample?: true;
  /**
   * Set if the provider runs previews. `appKey` is the setting that selects an app, and `stableUrl` the output that
   * has the same URL for every push. `promotion` is the op that puts a commit live, with what the team must do for it.
   */
  readonly host?: {
    readonly appKey: string;
    /** The start of its lines' ids. Default: `env`. */
    readonly lineName?: string;
    readonly stableUrl?: string;
    /** What its `env` line has besides `values`, when that is appended to an existing plan. */
    readonly params?: Params;
    readonly promotion?: { readonly op: Op; readonly note: string };
  };
  /** Set if its line creates a PostgreSQL database. */
  readonly database?: StarterDatabase;
  /** The application needs this provider's keys as variables, so the plan gets a host even if none is detected. */
  readonly needsHost?: true;
  /** The application's variables that get outputs of this provider's lines. The first match wins. */
  readonly wirings?: readonly Wiring[];
  /** Position in the plan file. Default: last. */
  readonly order?: number;
  readonly settings: readonly Setting[];
  rows(input: RowsInput): readonly string[];
  /** Placeholders in the rows. */
  readonly todo?: readonly Todo[];
}

/** The files of one folder, such as an app. */
export interface ProjectFiles {
  /** The folder, from the repository root. */
  readonly path: string;
  /** The repository root. */
  top(): ProjectFiles;
  hasFolder(path: string): boolean;
  /** Undefined if there is no such file. */
  read(path: string): string | undefined;
  /** Empty if the file is missing or invalid. */
  json(path: string): Readonly<Record<string, unknown>>;
}

export type ConnectionPart = 'host' | 'port' | 'user' | 'password' | 'database';

/** A line that creates a PostgreSQL database, and how a migration connects to it. */
export interface StarterDatabase {
  readonly line: string;
  readonly op: Op;
  /** The output that holds the connection string. */
  readonly url: string;
  /** Each is an output, or the same text for every database. `inUrl` is the output's escaped form, if it needs one. */
  readonly parts: Readonly<Record<ConnectionPart, { readonly output: string; readonly inUrl?: string } | string>>;
  /** Detects the provider's own migration tool. */
  tool?(project: ProjectFiles): MigrationTool | undefined;
}

/**
 * What a program expects in a variable. A `driver-url` starts with SQLAlchemy's `postgresql+<driver>`, and a `postgres-url`
 * with `postgres:` instead of `postgresql:`.
 */
export type Expected =
  | { readonly is: 'url' | 'direct-url' | 'postgres-url' }
  | { readonly is: 'driver-url'; readonly driver: string }
  | { readonly is: 'part'; readonly part: ConnectionPart }
  | { readonly is: 'text'; readonly text: string };

/** By variable name. */
export type ExpectedVariables = Readonly<Record<string, Expected>>;

/** A program among a folder's dependencies. With `by: 'script'`, it is a script of package.json. */
export type ProgramCall = {
  readonly by: 'script' | 'node' | 'python' | 'ruby' | 'go';
  readonly program: string;
  /** The npm package or the arguments of `go install` that provide it. Default: its name. */
  readonly from?: string;
  /** The version that npx fetches if the repository does not list the package. */
  readonly version?: string;
  readonly skipsInstallScripts?: boolean;
  /** Python packages that it needs and the folder does not list. */
  readonly extraPackages?: readonly string[];
} & (
  | { readonly args: readonly string[] }
  | {
      /** Builds a shell command from the words that start the program. */
      shell(start: string): string;
    }
);

/** Why no line may run a migration tool. */
export type Refusal =
  | 'other-database'
  | 'unknown-database'
  | 'other-driver'
  | 'fixed-connection'
  | 'no-variable'
  | 'unknown-connection'
  | 'overriding-dotenv'
  | 'unsafe-script'
  | 'old-version'
  | 'own-program';

/** How a folder applies its migrations. Paths are relative to that folder. */
export interface MigrationTool {
  readonly name: string;
  /** The file that indicated the tool. */
  readonly evidence: string;
  readonly run: ProgramCall;
  /** The variables through which the application connects. The tool gets them too. */
  readonly variables: ExpectedVariables;
  /** The variables that only the tool gets. */
  readonly ownVariables?: ExpectedVariables;
  /** The folders that hold the migrations. */
  readonly migrations: readonly string[];
  /** What the user should know about its line. */
  readonly notes?: readonly string[];
  readonly refusal?: Refusal | undefined;
}

/** A pattern of variable names, the output that they get, and a name to add if none matches. */
type Wiring = readonly [names: RegExp, output: string, fallback?: string];

/** A key of the provider block. Without a detected value it gets a placeholder, or is a comment if it is optional. */
export interface Setting {
  readonly key: string;
  readonly hint: string;
  readonly optional?: true;
  /** Default: `fill-in-the-<adapter>-<key>`. */
  readonly placeholder?: string;
  readonly comment?: string;
}

interface RowsInput {
  /** What indicated the provider, such as `package.json: <package>`. */
  readonly evidence: readonly string[];
  /** For a host: the apps that it deploys. */
  readonly apps: readonly AppLine[];
  /** The plan gets a promotion, or an offer of one that waits for a migration, so the rows need not offer one. */
  readonly coversPromotion: boolean;
  /** For each app's line, the output that has the same URL for every push. */
  readonly stableUrls: readonly (readonly [line: string, output: string])[];
}

/** The line that sets an app's environment variables. */
export interface AppLine {
  readonly id: string;
  /** Rows such as `provider` and `depends_on`. */
  readonly keys: readonly string[];
  /** The `values` of a preview, wired to the database line if there is one. */
  readonly values: readonly string[];
}

/** A placeholder that the user must fill in. Real providers reject it. */
export interface Todo {
  readonly path: string;
  readonly placeholder: string;
  readonly hint: string;
}

export const previewLine = (id: string, { adapter, name }: Op): string[] => [
  `  - id: ${id}`,
  `    adapter: ${adapter}`,
  `    op: ${name}`,
  '    environments: [preview]',
];

/** Common names of variables for a direct and a pooled Postgres connection. */
export const directUrl =
  /^(DIRECT_URL|DIRECT_DATABASE_URL|DATABASE_DIRECT_URL|(DATABASE|POSTGRES)_URL_(DIRECT|UNPOOLED|NON_POOLING))$/;
export const pooledUrl = /^(POSTGRES_URL|POSTGRES_PRISMA_URL|DATABASE_URL_POOLED)$/;
