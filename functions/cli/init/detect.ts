import { readdirSync } from 'node:fs';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import { scanProject } from './project-files.ts';
import { wranglerFiles, wranglerSettings } from './wrangler.ts';

/** A provider that a starter plan has lines for. */
export type KnownProvider =
  | 'neon'
  | 'vercel'
  | 'clerk'
  | 'netlify'
  | 'cloudflare'
  | 'launchdarkly'
  | 'supabase'
  | 'planetscale';

/** The providers detected in a repository. Contains no variable values. */
export interface Detected {
  readonly found: readonly {
    readonly id: KnownProvider;
    readonly name: string;
    readonly evidence: readonly string[];
  }[];
  /** Providers without a built-in adapter. */
  readonly unsupported: readonly {
    readonly name: string;
    readonly evidence: readonly string[];
    readonly pointer: string;
  }[];
  /** Ids from the providers' own CLI configuration files. */
  readonly ids: {
    readonly [name in
      | 'vercelProject'
      | 'vercelTeam'
      | 'neonProject'
      | 'netlifySite'
      | 'cloudflareAccount'
      | 'cloudflareProject'
      | 'supabaseProject'
      | 'planetscaleOrganization'
      | 'planetscaleDatabase']?: string;
  };
  /** Variable names from files such as `.env.example`, which are safe to show. */
  readonly variables: readonly string[];
  /** Files that could not be read. */
  readonly notes?: readonly string[];
}

/** The packages, files and variables that indicate a provider. */
interface ProviderSignature {
  readonly name: string;
  readonly packages: RegExp;
  readonly files: readonly string[];
  readonly variables: readonly string[];
}

/** Written by `supabase link`. The `project_id` in config.toml is only a local name. */
const supabaseLink = 'supabase/.temp/project-ref';

const known: Readonly<Record<KnownProvider, ProviderSignature>> = {
  neon: {
    name: 'Neon',
    packages: /^@neondatabase\/|^neonctl$|^@netlify\/neon$/,
    files: ['.neon'],
    variables: ['NEON_API_KEY', 'NEON_PROJECT_ID', 'NEON_DATABASE_URL'],
  },
  vercel: {
    name: 'Vercel',
    packages: /^@vercel\/|^vercel$/,
    files: ['vercel.json', 'vercel.ts', '.vercelignore', '.vercel/project.json'],
    variables: ['VERCEL_TOKEN', 'VERCEL_PROJECT_ID', 'VERCEL_ORG_ID', 'VERCEL_OIDC_TOKEN'],
  },
  clerk: {
    name: 'Clerk',
    packages: /^@clerk\//,
    files: ['.clerk'],
    variables: ['CLERK_SECRET_KEY', 'NEXT_PUBLIC_CLERK_PUBLISHABLE_KEY'],
  },
  netlify: {
    name: 'Netlify',
    packages: /^@netlify\/(?!neon$)|^netlify-cli$/,
    files: ['netlify.toml', '.netlify/state.json'],
    variables: ['NETLIFY_AUTH_TOKEN', 'NETLIFY_SITE_ID'],
  },
  cloudflare: {
    name: 'Cloudflare',
    packages: /^wrangler$|^@cloudflare\//,
    files: wranglerFiles,
    variables: ['CLOUDFLARE_API_TOKEN'],
  },
  launchdarkly: {
    name: 'LaunchDarkly',
    packages: /launchdarkly/,
    files: [],
    variables: ['LAUNCHDARKLY_SDK_KEY', 'LAUNCHDARKLY_ACCESS_TOKEN'],
  },
  supabase: {
    name: 'Supabase',
    packages: /^@supabase\/|^supabase$/,
    files: ['supabase/config.toml', supabaseLink],
    variables: [
      'SUPABASE_ACCESS_TOKEN',
      'SUPABASE_SERVICE_ROLE_KEY',
      'SUPABASE_URL',
      'NEXT_PUBLIC_SUPABASE_URL',
      'VITE_SUPABASE_URL',
    ],
  },
  planetscale: {
    name: 'PlanetScale',
    packages: /^@planetscale\/|^@prisma\/adapter-planetscale$/,
    files: ['.pscale.yml'],
    variables: ['PLANETSCALE_SERVICE_TOKEN', 'PLANETSCALE_SERVICE_TOKEN_ID'],
  },
};

const pointer =
  'No built-in adapter supports this provider. Use `http.resource` or `http.list_item` for its JSON API, or write an adapter.';

/** Detects providers from the files in `folder`. Never returns a value that could be a secret. */
export function detect(folder: string): Detected {
  const scan = scanProject(folder);
  const read = (path: string): string | undefined => scan.read(path);
  const invalid: string[] = [];
  function json(path: string): Readonly<Record<string, unknown>> {
    const text = read(path);
    const value = text ? jsonOf(text) : {};
    if (!value)
      invalid.push(
        `${path} is not a valid JSON object, so it was not read. Check that the plan lacks nothing from it.`,
      );
    return value ?? {};
  }
  const packages = packagesIn(json('package.json'));
  const dotenv = namesOf(folder).filter((name) => /^\.env(\.[\w.-]+)?$/.test(name));
  const evidence = ({ packages: pattern, files, variables }: ProviderSignature): string[] => [
    ...packages.filter((name) => pattern.test(name)).map((name) => `package.json: ${name}`),
    ...files.filter((path) => read(path) !== undefined),
    ...dotenv.flatMap((path) =>
      variables.filter((name) => definesVariable(read(path), name)).map((name) => `${path}: ${name}`),
    ),
  ];
  const found = (Object.entries(known) as [KnownProvider, ProviderSignature][]).map(([id, sign]) => ({
    id,
    name: sign.name,
    evidence: evidence(sign),
  }));
  const wrangler = wranglerSettings(wranglerFiles.map(read).find(Boolean) ?? '');
  const isWorker = 'main' in wrangler && !('pages_build_output_dir' in wrangler);
  const workers = isWorker ? [{ ...known.cloudflare, name: 'Cloudflare Workers' }] : [];
  const unsupported = workers.map((sign) => ({ name: sign.name, evidence: evidence(sign), pointer }));
  const vercel = json('.vercel/project.json');
  const pscale = Object.fromEntries(
    [...(read('.pscale.yml') ?? '').matchAll(/^(org|database): *["']?([\w-]+)/gm)].map(([, key, text]) => [key, text]),
  );
  const neon = json('.neon');
  return {
    found: found.filter((one) => one.evidence.length > 0 && !(isWorker && one.id === 'cloudflare')),
    unsupported: unsupported.filter((one) => one.evidence.length > 0),
    ids: {
      ...idIn(vercel, 'projectId', 'vercelProject'),
      ...idIn(vercel, 'orgId', 'vercelTeam'),
      ...idIn(neon, 'projectId', 'neonProject'),
      ...idIn(json('.netlify/state.json'), 'siteId', 'netlifySite'),
      ...idIn(wrangler, 'account_id', 'cloudflareAccount'),
      ...idIn(wrangler, 'name', 'cloudflareProject'),
      ...idIn({ ref: read(supabaseLink)?.trim() }, 'ref', 'supabaseProject'),
      ...idIn(pscale, 'org', 'planetscaleOrganization'),
      ...idIn(pscale, 'database', 'planetscaleDatabase'),
    },
    variables: dotenv
      .filter((path) => /\.(example|sample|template)$/.test(path))
      .flatMap((path) => exampleNames(read(path))),
    notes: [...scan.notes(), ...invalid],
  };
}

function namesOf(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

function jsonOf(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isPlainMap(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function packagesIn({ dependencies, devDependencies }: Readonly<Record<string, unknown>>): string[] {
  return [dependencies, devDependencies].flatMap((names) => (isPlainMap(names) ? Object.keys(names) : [])).sort();
}

/** Accepts only well-formed ids. The user fills in the rest. */
function idIn<Name extends string>(
  json: Readonly<Record<string, unknown>>,
  field: string,
  name: Name,
): { readonly [each in Name]?: string } {
  const value = json[field];
  return typeof value === 'string' && /^[\w-]{3,80}$/.test(value)
    ? ({ [name]: value } as { [each in Name]: string })
    : {};
}

/** Tests for a known name instead of listing names, because a line of a multi-line secret can look like a variable. */
const definesVariable = (text: string | undefined, name: string): boolean =>
  new RegExp(`^\\s*(?:export\\s+)?${name}\\s*=`, 'm').test(text ?? '');

/** Lists the variable names in an example file, skipping quoted multi-line values. */
function exampleNames(text = ''): string[] {
  const names = text
    .replace(/=\s*(["'`])[\s\S]*?\1/g, '=')
    .matchAll(/^[ \t]*(?:export[ \t]+)?([A-Z][A-Z0-9_]{1,60})[ \t]*=(?!=)/gm);
  return [...new Set([...names].map(([, name = '']) => name))];
}
