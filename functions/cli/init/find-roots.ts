import { posix } from 'node:path';
import { isConfigurationFile } from '../../../shared/iac/terraform/declarations.ts';
import type { PlanValue } from '../../../shared/model/config/plan.ts';
import type { RepositoryFiles } from './repository-files.ts';
import { type Dependencies, remoteStates, stackReferenceNotes, unitDependencies } from './stack-dependencies.ts';

/** A stack to write a line for. */
export interface FoundStack {
  /** The basis for the line's id. */
  readonly name: string;
  readonly adapter: 'terraform' | 'pulumi';
  readonly params: { readonly path: string } & Readonly<Record<string, PlanValue>>;
  /** Names of the stacks that run first. */
  readonly after?: readonly string[];
  /** Things that the user must check or add. */
  readonly notes: readonly string[];
  /** Those of the notes that are about dependencies which could not be matched. */
  readonly dependencyNotes?: readonly string[];
}

const samples = /(?:^|\/)(?:examples?|fixtures?|testdata|tests)(?:\/|$)/;
const backend = /\bbackend\s+"?\w+"?\s*\{|\bcloud\s*\{|"(?:backend|cloud)"\s*:\s*[[{]/;

/** Terraform and OpenTofu roots, Terragrunt units and Pulumi stacks. A folder without a backend is a root unless it looks like a module. */
export function findRoots(files: RepositoryFiles): FoundStack[] {
  const texts = new Map([...files.folders.keys()].map((folder) => [folder, configurationOf(files, folder)]));
  const called = new Set([...texts].flatMap(([folder, text]) => pathsIn(folder, text, 'source')));
  const units = [...files.folders.keys()].filter((folder) => toolOf(files, folder) === 'terragrunt');
  return [...texts].flatMap(([path, text]): FoundStack[] => {
    const names = files.folders.get(path) ?? [];
    if (samples.test(posix.relative(files.start, path)) && !backend.test(text)) return [];
    if (names.some((name) => /^Pulumi\.(?:ya?ml|json)$/.test(name))) return pulumiStacks(files, path);
    if (units.includes(path)) {
      const isParent =
        !names.some(isConfigurationFile) &&
        !/\binclude\s/.test(text) &&
        units.some((unit) => unit !== path && isBelow(unit, path));
      return isParent
        ? []
        : [{ name: path, adapter: 'terraform', params: { path, tool: 'terragrunt' }, ...unitDependencies(path, text) }];
    }
    // Modules for Terragrunt have an empty backend block.
    const hasState = backend.test(text) && !(units.length > 0 && partialBackend.test(text));
    const isModule = called.has(path) || /(?:^|\/)_?modules?(?:\/|$)/.test(path);
    return names.some(isConfigurationFile) && (hasState || !isModule)
      ? [terraformRoot(files, path, text, remoteStates(path, texts))]
      : [];
  });
}

const partialBackend = /\bbackend\s+"?\w+"?\s*\{\s*\}|\bbackend\s+"s3"\s*\{(?![^}]*\bkey\s*=)/;
const isBelow = (path: string, folder: string): boolean => folder === '.' || `${path}/`.startsWith(`${folder}/`);

function configurationOf({ folders, read }: RepositoryFiles, folder: string): string {
  const names = (folders.get(folder) ?? []).filter((name) => isConfigurationFile(name) || name === 'terragrunt.hcl');
  return names.map((name) => read(folder, name)?.replace(/^[ \t]*(?:\/\*[\s\S]*?\*\/|(?:#|\/\/).*)/gm, '')).join('\n');
}

const pathsIn = (folder: string, text: string, attribute: string): string[] =>
  [...text.matchAll(new RegExp(`\\b${attribute}"?\\s*[=:]\\s*"(\\.[^"]*)"`, 'g'))].map(([, path = '']) =>
    posix.join(folder, path, '.'),
  );

/** The tool that a folder's files, or the nearest version file, point to. */
export function toolOf({ folders, read }: RepositoryFiles, path: string): 'terraform' | 'tofu' | 'terragrunt' {
  const names = folders.get(path) ?? [];
  if (names.includes('terragrunt.hcl')) return 'terragrunt';
  if (!names.some(isConfigurationFile)) return 'terraform';
  if (
    names.some((name) => /\.tofu(?:\.json)?$/.test(name)) ||
    read(path, '.terraform.lock.hcl')?.includes('registry.opentofu.org')
  )
    return 'tofu';
  for (let folder = path; ; folder = posix.dirname(folder)) {
    if (read(folder, '.opentofu-version') !== undefined) return 'tofu';
    if (folder === '.' || read(folder, '.terraform-version') !== undefined) return 'terraform';
  }
}

function terraformRoot(files: RepositoryFiles, path: string, text: string, reads: Dependencies): FoundStack {
  const tool = toolOf(files, path);
  const varFiles = [...files.folders]
    .filter(([folder, names]) => folder === path || (isBelow(folder, path) && !names.some(isConfigurationFile)))
    .flatMap(([folder, names]) => names.map((name) => posix.join(posix.relative(path, folder), name)))
    .filter((name) => /\.tfvars(?:\.json)?$/.test(name) && !/^(?:terraform|[^/]*\.auto)\.tfvars/.test(name));
  const notes = [
    ...(backend.test(text) ? [] : ['It declares no backend. Add one, so that its state outlives the job.']),
    ...(partialBackend.test(text) ? ['Its backend block is incomplete. Set `backend_config`.'] : []),
    ...(varFiles.length > 0 ? [`Set \`var_files\` if it needs any of ${varFiles.join(', ')}.`] : []),
    ...(/\bterraform\.workspace\b/.test(text)
      ? ['It uses workspaces. Set `workspace`; `${ctx.slug}` gives one per pull request.']
      : []),
    ...reads.notes,
  ];
  return {
    name: path,
    adapter: 'terraform',
    params: { path, ...(tool === 'terraform' ? {} : { tool }) },
    after: reads.after,
    notes,
    dependencyNotes: reads.notes,
  };
}

function pulumiStacks(files: RepositoryFiles, path: string): FoundStack[] {
  const { folders, read } = files;
  const notes = stackReferenceNotes(files, path);
  const settings =
    /^stackConfigDir:\s*["']?([^\s"']+)/m.exec(read(path, 'Pulumi.yaml') ?? read(path, 'Pulumi.yml') ?? '')?.[1] ?? '.';
  const stacks = (folders.get(posix.join(path, settings, '.')) ?? []).flatMap(
    (name) => /^Pulumi\.(.+)\.(?:ya?ml|json)$/.exec(name)?.[1] ?? [],
  );
  if (stacks.length > 0)
    return stacks.map((stack) => ({ name: `${path}-${stack}`, adapter: 'pulumi', params: { path, stack }, notes }));
  const fillIn = 'Set `stack` to a name from `pulumi stack ls`.';
  return [{ name: path, adapter: 'pulumi', params: { path, stack: 'fill-in-the-stack' }, notes: [fillIn, ...notes] }];
}
