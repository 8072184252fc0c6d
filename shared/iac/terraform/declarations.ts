/** The few facts about a root's configuration that are needed before the tool first runs. The tool itself reports syntax errors. */

interface DeclaredVariable {
  /** The first word of the type constraint, such as `string`, `list` or `any`. */
  readonly type?: string;
  readonly ephemeral?: boolean;
}

export interface Declarations {
  readonly variables: ReadonlyMap<string, DeclaredVariable>;
  /** Variables that the root passes to `jsondecode`. */
  readonly decoded: ReadonlySet<string>;
}

export const isConfigurationFile = (name: string): boolean => /^[^.].*\.(?:tf|tofu)(?:\.json)?$/.test(name);

/** One attribute: its enclosing blocks with their labels, its name, and the first token of its value. */
export interface Attribute {
  readonly path: readonly string[];
  readonly value: string;
}

/** @param files text by file name. Override files win, as in Terraform. */
export function declarationsIn(files: Readonly<Record<string, string>>): Declarations {
  const rank = (name: string): number => Number(/(?:^|_)override\./.test(name));
  const attributes = Object.entries(files)
    .sort(([a], [b]) => rank(a) - rank(b))
    .flatMap(([name, text]) => attributesIn(name, text));
  const variables = new Map<string, DeclaredVariable>();
  for (const { path, value } of attributes) {
    const [block, name = '', attribute] = path;
    if (block !== 'variable' || path.length !== 3) continue;
    if (attribute === 'type') variables.set(name, { ...variables.get(name), type: value.replace(/\W.*/s, '') });
    if (attribute === 'ephemeral') variables.set(name, { ...variables.get(name), ephemeral: value === 'true' });
  }
  const decoded = Object.values(files).flatMap((text) =>
    [...text.matchAll(/jsondecode\(\s*var\.([\w-]+)\s*\)/g)].map(([, name = '']) => name),
  );
  return { variables, decoded: new Set(decoded) };
}

/** Reads HCL, or its JSON syntax if the name ends in `.json`. */
export function attributesIn(name: string, text: string): Attribute[] {
  if (!name.endsWith('.json')) return hclAttributes(text);
  try {
    return jsonAttributes(JSON.parse(text), []);
  } catch {
    return [];
  }
}

function jsonAttributes(node: unknown, path: readonly string[]): Attribute[] {
  if (Array.isArray(node)) return node.flatMap((item) => jsonAttributes(item, path));
  if (typeof node !== 'object' || node === null) return [{ path, value: String(node) }];
  return Object.entries(node).flatMap(([name, value]) => jsonAttributes(value, [...path, name]));
}

function hclAttributes(text: string): Attribute[] {
  const attributes: Attribute[] = [];
  const blocks: string[][] = [];
  let line: string[] = [];
  for (const { token } of tokensIn(text)) {
    const word = token.replace(/^"|"$/g, '');
    if (token === '{') blocks.push(line);
    else if (token === '}') blocks.pop();
    else if (line.length === 2 && line[1] === '=')
      attributes.push({ path: [...blocks.flat(), ...line.slice(0, 1)], value: word });
    if (['{', '}', '\n'].includes(token)) line = [];
    else line.push(word);
  }
  return attributes;
}

/** Drops comments. A heredoc is one token, and so is a quoted string with all its interpolations. */
export function* tokensIn(text: string): Generator<{ readonly token: string; readonly at: number }> {
  const inCode = /(?:#|\/\/).*|\/\*[\s\S]*?\*\/|<<-?([\w-]+)\r?\n[\s\S]*?^[ \t]*\1[ \t]*$|[\w-]+|\S|\n/gm;
  const inString = /\\.|\$\$\{|%%\{|[$%]\{|"/g;
  const closers: string[] = [];
  for (let at = 0, start = 0; ; ) {
    const pattern = closers.at(-1) === '"' ? inString : inCode;
    pattern.lastIndex = at;
    const match = pattern.exec(text);
    if (match === null) return;
    at = pattern.lastIndex;
    if (closers.length === 0) start = match.index;
    trackNesting(closers, match[0]);
    if (closers.length === 0 && !/^(?:#|\/[/*])/.test(match[0])) yield { token: text.slice(start, at), at: start };
  }
}

function trackNesting(closers: string[], token: string): void {
  if (token === closers.at(-1)) closers.pop();
  else if (token === '"') closers.push('"');
  else if (closers.length > 0 && /^[$%]?\{$/.test(token)) closers.push('}');
}
