export const wranglerFiles = ['wrangler.toml', 'wrangler.json', 'wrangler.jsonc'] as const;

/** The top-level string settings of a Wrangler file in TOML, JSON or JSONC. Bindings have a `name` too, so nesting matters. */
export function wranglerSettings(text: string): Record<string, string> {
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
