import { posix } from 'node:path';
import type { RepositoryFiles } from './repository-files.ts';

/** The folders whose stacks one depends on, and notes about dependencies that could not be matched. */
export interface Dependencies {
  readonly after: readonly string[];
  readonly notes: readonly string[];
}

const remedy = 'If this plan has a line for it, add that line to `depends_on`.';

/** Matches a root's `terraform_remote_state` blocks with the backends of other folders. @param texts the configuration of each folder. */
export function remoteStates(folder: string, texts: ReadonlyMap<string, string>): Dependencies {
  const read = blocksIn(texts.get(folder) ?? '', /\bdata\s+"terraform_remote_state"\s+"([\w-]+)"\s*\{/g).map(
    ({ label, body }) => {
      const state = stateOf(folder, /\bbackend\s*=\s*"(\w+)"/.exec(body)?.[1], body);
      const holds = (other: string, text: string): boolean =>
        blocksIn(text, /\bbackend\s+"(\w+)"\s*\{/g).some((one) => stateOf(other, one.label, one.body) === state);
      const owners =
        state === undefined ? [] : [...texts].filter(([other, text]) => other !== folder && holds(other, text));
      return { label, owner: owners.length === 1 ? owners[0]?.[0] : undefined };
    },
  );
  return {
    after: read.flatMap(({ owner }) => owner ?? []),
    notes: read
      .filter(({ owner }) => owner === undefined)
      .map(({ label }) => `It reads another stack through terraform_remote_state.${label}. ${remedy}`),
  };
}

/** The `dependency` and `dependencies` blocks of a Terragrunt unit. */
export function unitDependencies(folder: string, text: string): Dependencies {
  const values = [
    ...[...text.matchAll(/\bconfig_path\s*=\s*("[^"]*"|\S+)/g)].map(([, value = '']) => value),
    ...blocksIn(text, /\bdependencies\s*\{/g).flatMap(({ body }) => body.match(/"[^"]*"/g) ?? [body]),
  ];
  const after = values
    .flatMap((value) => /^"(?:\$\{get_terragrunt_dir\(\)\}\/)?([^"$]+)"$/.exec(value)?.[1] ?? [])
    .map((path) => posix.join(folder, path, '.'));
  return { after, notes: after.length < values.length ? [`It has a dependency with a computed path. ${remedy}`] : [] };
}

/** A note if the Pulumi program in this folder reads another stack. */
export function stackReferenceNotes({ folders, read }: RepositoryFiles, folder: string): string[] {
  const file = folders
    .get(folder)
    ?.find((name) => /\.(?:[cm]?[jt]s|py|go|cs|ya?ml)$/.test(name) && read(folder, name)?.includes('StackReference'));
  return file === undefined ? [] : [`${file} reads another stack through a StackReference. ${remedy}`];
}

/** The settings that select a state; undefined unless all are literals. */
function stateOf(folder: string, type: string | undefined, body: string): string | undefined {
  const settings = [
    ...body.matchAll(
      /\b(bucket|key|prefix|path|address|storage_account_name|container_name|organization|name|workspace)\s*=\s*(?:"([^"$]*)")?/g,
    ),
  ];
  if (settings.length === 0 || settings.some(([, , value]) => value === undefined)) return undefined;
  const resolved = (value = ''): string => (type === 'local' ? posix.resolve('/repository', folder, value) : value);
  return JSON.stringify([type, settings.map(([, name, value]) => `${name}=${resolved(value)}`).sort()]);
}

function blocksIn(text: string, opening: RegExp): { readonly label: string | undefined; readonly body: string }[] {
  return [...text.matchAll(opening)].map((match) => {
    const start = match.index + match[0].length;
    let end = start;
    for (let depth = 1; depth > 0 && end < text.length; end += 1)
      depth += Number(text[end] === '{') - Number(text[end] === '}');
    return { label: match[1], body: text.slice(start, end) };
  });
}
