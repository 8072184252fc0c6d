import type { Adapter } from '../definition/adapter.ts';
import { directUrl, pooledUrl, previewLine } from '../definition/starter.ts';
import { authRedirect } from './auth-redirect.ts';
import { supabaseBranch } from './branch.ts';

/** Written by `supabase link`. The `project_id` in config.toml is only a local name. */
const link = 'supabase/.temp/project-ref';

const redirectRows = (stableUrl: string): string[] => [
  '',
  '  # Lets users sign in at the stable URL of the preview.',
  ...previewLine('auth-redirect', authRedirect),
  '    project: { from: supabase.project_ref }',
  `    url: "\${lines.env.${stableUrl}}/**"`,
];

export const supabase: Adapter = {
  name: 'supabase',
  title: 'Supabase',
  ops: [
    [supabaseBranch, 'A preview branch with its own database and API keys.'],
    [authRedirect, 'One URL in the redirect allow list of a project or branch.'],
  ],
  validatedAgainst: 'its OpenAPI description',
  starter: {
    packages: /^@supabase\/|^supabase$/,
    files: ['supabase/config.toml', link],
    variables: [
      'SUPABASE_ACCESS_TOKEN',
      'SUPABASE_SERVICE_ROLE_KEY',
      'SUPABASE_URL',
      'NEXT_PUBLIC_SUPABASE_URL',
      'VITE_SUPABASE_URL',
    ],
    tooling: /^SUPABASE_ACCESS_TOKEN$/,
    ids: ({ read }) => ({ project: read(link)?.trim() }),
    wirings: [
      [/SUPABASE_URL$/, 'supabase.api_url', 'SUPABASE_URL'],
      [/SUPABASE_(ANON|PUBLISHABLE|PUBLISHABLE_DEFAULT)_KEY$/, 'supabase.publishable_key', 'SUPABASE_PUBLISHABLE_KEY'],
      // Anchored, because a prefix such as VITE_ would send the key to browsers.
      [/^SUPABASE_(SERVICE_ROLE|SECRET)_KEY$/, 'supabase.secret_key'],
      [/^DATABASE_URL$/, 'supabase.pooled_connection_string'],
      [pooledUrl, 'supabase.pooled_connection_string'],
      // The direct host needs IPv6, which GitHub Actions and Vercel lack.
      [directUrl, 'supabase.session_connection_string'],
    ],
    order: 30,
    settings: [{ key: 'project', hint: 'Use the project ref. If you run `supabase link` first, init detects it.' }],
    rows: ({ stableUrl }) => [
      '  # One Supabase branch per pull request, deleted when it closes. Branches need a paid plan.',
      ...previewLine('supabase', supabaseBranch),
      ...(stableUrl ? redirectRows(stableUrl) : []),
    ],
  },
};
