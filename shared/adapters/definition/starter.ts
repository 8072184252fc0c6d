import type { Op } from '../../model/op/op.ts';

/** How `lockkeeper init` detects a provider, and what that adds to the starter plan. */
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
  /** Values for `settings`, from the files of the provider's CLI. */
  ids?(project: ProjectFiles): Readonly<Record<string, unknown>>;
  /** Part of the plan if no provider is detected. */
  readonly isExample?: true;
  /**
   * Set if the provider runs previews. `appKey` is the setting that selects an app, and `stableUrl` the output that
   * has the same URL for every push.
   */
  readonly host?: { readonly appKey: string; readonly stableUrl?: string };
  /** Set if its line creates a PostgreSQL database. `output` is the connection string for migrations. */
  readonly database?: { readonly output: string; tool?(project: ProjectFiles): MigrationTool | undefined };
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

/** How a folder applies its migrations. Paths are relative to that folder. */
export interface MigrationTool {
  readonly name: string;
  /** The file that indicated the tool. */
  readonly evidence: string;
  /** A package.json script, or a package's executable with its arguments. */
  readonly run: { readonly script: string } | { readonly executable: readonly string[]; readonly needsShell?: true };
  /** The variables from which it reads a connection string, and the one among them that must not be pooled. */
  readonly variables: readonly string[];
  readonly direct?: string | undefined;
  /** The folder that holds the migrations. */
  readonly migrations?: string;
  readonly skipsInstallScripts?: boolean;
  /** Why no line may run it. */
  readonly refusal?: string | undefined;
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
