import type { Adapter } from '../definition/adapter.ts';
import { type ProjectFiles, previewLine } from '../definition/starter.ts';
import { pagesEnv } from './pages-env.ts';

const wranglerFiles = ['wrangler.toml', 'wrangler.json', 'wrangler.jsonc'] as const;

/** The top-level settings of the Wrangler file (TOML, JSON or JSONC), with a table as empty text. Bindings have a `name` too. */
function wranglerSettings({ read }: ProjectFiles): Record<string, string> {
  const text = wranglerFiles.map(read).find(Boolean) ?? '';
  const source = text.replace(/("(?:\\.|[^"\\\n])*"|'[^'\n]*')|\/\*[\s\S]*?\*\/|(?:#|\/\/).*/g, '$1').trim();
  const body = source.startsWith('{') ? source.slice(1) : (source.split(/^[ \t]*\[/m)[0] ?? '');
  const tables = source.startsWith('{') ? [] : [...source.matchAll(/^[ \t]*\[(\w+)\]/gm)];
  const settings: Record<string, string> = Object.fromEntries(tables.map(([, name]) => [name, '']));
  let depth = 0;
  for (const [token, key, , value] of body.matchAll(/"?\b(\w+)"?\s*[:=]\s*(?:(["'])(.*?)\2|(?=\{))|[{}]/g)) {
    if (key === undefined) depth += token === '{' ? 1 : -1;
    else if (depth === 0) settings[key] = value ?? '';
  }
  return settings;
}

const isPages = (project: ProjectFiles): boolean =>
  'pages_build_output_dir' in wranglerSettings(project) ||
  /\bwrangler pages\b|\bnext-on-pages\b/.test(project.read('package.json') ?? '');

export const cloudflare: Adapter = {
  name: 'cloudflare',
  title: 'Cloudflare Pages',
  requirements: 'CLOUDFLARE_API_TOKEN must be able to edit Pages. Limit it to that, in one account.',
  ops: [[pagesEnv, 'Variables and secrets of a Cloudflare Pages environment.']],
  starter: {
    title: 'Cloudflare',
    packages: /^wrangler$|^@cloudflare\//,
    files: wranglerFiles,
    variables: ['CLOUDFLARE_API_TOKEN'],
    tooling: /^CLOUDFLARE_API_TOKEN$/,
    unsupported(project) {
      const found = wranglerSettings(project);
      const isWorker = ['main', 'assets', 'site'].some((key) => key in found) && !('pages_build_output_dir' in found);
      return isWorker ? 'Cloudflare Workers' : undefined;
    },
    product: { name: 'Cloudflare Pages', isShown: isPages, remedy: 'add a `cloudflare.pages_env` line.' },
    ids(project) {
      const { account_id, name } = wranglerSettings(project);
      return { account: account_id, project: name };
    },
    host: { appKey: 'project', lineName: 'pages' },
    order: 60,
    settings: [
      { key: 'account', hint: '`wrangler whoami` shows the account ID.' },
      { key: 'project', hint: '`wrangler pages project list` shows the project name.' },
    ],
    rows: ({ apps }) => [
      '  # All previews of a Pages project share these variables, so do not use values that differ by pull request.',
      ...apps.flatMap(({ id, keys }) => [
        ...previewLine(id, pagesEnv),
        ...keys.filter((row) => !row.includes('depends_on')),
        '    # vars: { LOG_LEVEL: debug }',
        '    # secrets: { NAME: { secret: env://NAME } }',
      ]),
    ],
  },
};
