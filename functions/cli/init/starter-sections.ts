import type { Detected, KnownProvider } from './detect.ts';

/** A key of a provider block. Without a detected value it gets a placeholder. */
interface Setting {
  readonly key: string;
  readonly detected?: keyof Detected['ids'];
  readonly hint: string;
}

export interface SectionInput {
  /** Id for a line of environment variables. */
  readonly envId: string;
  /** The output of line `env` that has the same URL for every push. */
  readonly stableUrl: string | undefined;
  /** The `values` of a preview, wired to the database line if there is one. */
  readonly values: readonly string[];
}

/** What a detected provider adds to the starter plan. */
interface StarterSection {
  readonly id: KnownProvider;
  readonly settings: readonly Setting[];
  rows(input: SectionInput): readonly string[];
  /** Placeholders in the rows. */
  readonly todo?: readonly { readonly path: string; readonly placeholder: string; readonly hint: string }[];
}

const previewLine = (id: string, adapter: string, op: string): string[] => [
  `  - id: ${id}`,
  `    adapter: ${adapter}`,
  `    op: ${op}`,
  '    environments: [preview]',
];

const supabaseRedirect = (stableUrl: string): string[] => [
  '',
  '  # Lets users sign in at the stable URL of the preview.',
  ...previewLine('auth-redirect', 'supabase', 'auth_redirect'),
  '    project: { from: supabase.project_ref }',
  `    url: "\${lines.env.${stableUrl}}/**"`,
];

const flagPlaceholder = 'fill-in-the-flag-key';

export const starterSections: readonly StarterSection[] = [
  {
    id: 'supabase',
    settings: [
      {
        key: 'project',
        detected: 'supabaseProject',
        hint: 'Use the project ref. If you run `supabase link` first, init detects it.',
      },
    ],
    rows: ({ stableUrl }) => [
      '  # One Supabase branch per pull request, deleted when it closes. Branches need a paid plan.',
      ...previewLine('supabase', 'supabase', 'branch'),
      ...(stableUrl ? supabaseRedirect(stableUrl) : []),
    ],
  },
  {
    id: 'planetscale',
    settings: [
      {
        key: 'organization',
        detected: 'planetscaleOrganization',
        hint: '`pscale org list` shows the organization name.',
      },
      { key: 'database', detected: 'planetscaleDatabase', hint: '`pscale database list` shows the database name.' },
    ],
    rows: () => [
      '  # One PlanetScale branch and password per pull request, deleted when it closes.',
      ...previewLine('planetscale', 'planetscale', 'branch'),
      '',
      ...previewLine('db-password', 'planetscale', 'password'),
      '    branch: { from: planetscale.name }',
      '    # connection_params: sslaccept=strict # for Prisma',
    ],
  },
  {
    id: 'netlify',
    settings: [
      {
        key: 'site',
        detected: 'netlifySite',
        hint: 'Use the project ID. If you run `netlify link` first, init detects it.',
      },
    ],
    rows: ({ envId, values }) => [
      "  # Values for the pull request's branch. Other deploy contexts keep theirs.",
      ...previewLine(envId, 'netlify', 'env'),
      ...values,
    ],
  },
  {
    id: 'cloudflare',
    settings: [
      { key: 'account', detected: 'cloudflareAccount', hint: '`wrangler whoami` shows the account ID.' },
      { key: 'project', detected: 'cloudflareProject', hint: '`wrangler pages project list` shows the project name.' },
    ],
    rows: () => [
      '  # All previews of a Pages project share these variables, so do not use values that differ by pull request.',
      ...previewLine('pages', 'cloudflare', 'pages_env'),
      '    # vars: { LOG_LEVEL: debug }',
      '    # secrets: { NAME: { secret: env://NAME } }',
    ],
  },
  {
    id: 'launchdarkly',
    settings: [
      { key: 'project', hint: 'Use the project key, not its name.' },
      { key: 'environment', hint: 'Use the key of the environment that previews read.' },
    ],
    rows: () => [
      '  # Serves `true` to the user key of the pull request, such as pr-42.',
      ...previewLine('flag', 'launchdarkly', 'flag_target'),
      `    flag: ${flagPlaceholder}`,
    ],
    todo: [{ path: 'changes.flag.flag', placeholder: flagPlaceholder, hint: 'Use the key of an existing flag.' }],
  },
];
