import type { ProjectFiles } from '../definition/starter.ts';

export const wranglerFiles = ['wrangler.toml', 'wrangler.json', 'wrangler.jsonc'] as const;

/** The top-level string settings of the Wrangler file (TOML, JSON or JSONC). Bindings have a `name` too. */
export function wranglerSettings({ read }: ProjectFiles): Record<string, string> {
  const text = wranglerFiles.map(read).find(Boolean) ?? '';
  const source = text.replace(/("(?:\\.|[^"\\\n])*"|'[^'\n]*')|\/\*[\s\S]*?\*\/|(?:#|\/\/).*/g, '$1').trim();
  const body = source.startsWith('{') ? source.slice(1) : (source.split(/^[ \t]*\[/m)[0] ?? '');
  const settings: Record<string, string> = {};
  let depth = 0;
  for (const [token, key, , value] of body.matchAll(/"?\b(\w+)"?\s*[:=]\s*(["'])(.*?)\2|[{}]/g)) {
    if (key === undefined) depth += token === '{' ? 1 : -1;
    else if (depth === 0) settings[key] = value ?? '';
  }
  return settings;
}
