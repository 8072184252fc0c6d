import { readdirSync } from 'node:fs';
import type { ProjectFiles, Starter } from '../../../shared/adapters/definition/starter.ts';
import { providerAdapters } from '../../../shared/adapters/registry.ts';
import { orUndefined } from '../../../shared/errors/or-undefined.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import { tryParseObject } from '../../../shared/json/try-parse.ts';
import { scanProject } from './project-files.ts';

/** The providers that `init` can detect. `id` is the adapter's name. */
export const starters = providerAdapters.flatMap(({ name, title, starter }) =>
  starter ? [{ id: name, title, ...starter }] : [],
);

interface Finding {
  readonly name: string;
  readonly evidence: readonly string[];
}

/** The providers detected in a repository. Contains no variable values. */
export interface Detected {
  readonly found: readonly (Finding & { readonly id: string })[];
  /** Providers without a built-in adapter. */
  readonly unsupported: readonly (Finding & { readonly pointer: string })[];
  /** Ids from the providers' own CLI configuration files, by `<adapter>.<key>`. */
  readonly ids: ReadonlyMap<string, string>;
  /** Variable names from files such as `.env.example`, which are safe to show. */
  readonly variables: readonly string[];
  /** Files that could not be read. */
  readonly notes?: readonly string[];
}

const pointer =
  'No built-in adapter supports this provider. Use `http.resource` or `http.list_item` for its JSON API, or write an adapter.';

/** Detects providers from the files in `folder`. Never returns a value that could be a secret. */
export function detect(folder: string): Detected {
  const scan = scanProject(folder);
  const read = (path: string): string | undefined => scan.read(path);
  const invalid: string[] = [];
  function json(path: string): Readonly<Record<string, unknown>> {
    const text = read(path);
    const value = text ? tryParseObject(text) : {};
    if (!value)
      invalid.push(
        `${path} is not a valid JSON object, so it was not read. Check that the plan lacks nothing from it.`,
      );
    return value ?? {};
  }
  const packages = packagesIn(json('package.json'));
  const dotenv = namesOf(folder).filter((name) => /^\.env(\.[\w.-]+)?$/.test(name));
  const evidence = ({ packages: pattern, files, variables }: Starter): string[] => [
    ...packages.filter((name) => pattern.test(name)).map((name) => `package.json: ${name}`),
    ...files.filter((path) => read(path) !== undefined),
    ...dotenv.flatMap((path) =>
      variables.filter((name) => definesVariable(read(path), name)).map((name) => `${path}: ${name}`),
    ),
  ];
  const project = { read, json };
  const findings = starters
    .map((starter) => ({ starter, evidence: evidence(starter), product: starter.unsupported?.(project) }))
    .filter((one) => one.evidence.length > 0);
  return {
    found: findings.flatMap(({ starter: { id, title }, evidence, product }) =>
      product ? [] : { id, name: title, evidence },
    ),
    unsupported: findings.flatMap(({ evidence, product }) => (product ? { name: product, evidence, pointer } : [])),
    ids: idsIn(project),
    variables: dotenv
      .filter((path) => /\.(example|sample|template)$/.test(path))
      .flatMap((path) => exampleNames(read(path))),
    notes: [...scan.notes(), ...invalid],
  };
}

const namesOf = (folder: string): string[] => orUndefined(() => readdirSync(folder).sort()) ?? [];

function packagesIn({ dependencies, devDependencies }: Readonly<Record<string, unknown>>): string[] {
  return [dependencies, devDependencies].flatMap((names) => (isPlainMap(names) ? Object.keys(names) : [])).sort();
}

/** Accepts only well-formed ids. The user fills in the rest. */
function idsIn(project: ProjectFiles): ReadonlyMap<string, string> {
  const ids = new Map<string, string>();
  for (const starter of starters)
    for (const [key, value] of Object.entries(starter.ids?.(project) ?? {}))
      if (typeof value === 'string' && /^[\w-]{3,80}$/.test(value)) ids.set(`${starter.id}.${key}`, value);
  return ids;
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
