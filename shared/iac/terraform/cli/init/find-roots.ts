import { posix } from 'node:path';
import type { Repository } from '../../../definition/detection.ts';
import {
  type Detection,
  type DetectionContext,
  type FoundStack,
  type FoundStacks,
  isBelow,
  samples,
} from '../../../definition/detection.ts';
import { environmentOf, namesEnvironment, wordsOf } from '../../../definition/environment-names.ts';
import { localSourcePath } from '../../../hcl/module-source.ts';
import { parseHcl } from '../../../hcl/parse.ts';
import {
  attributesIn,
  type Block,
  type Body,
  blocksOf,
  constantOf,
  expressionsIn,
  mergeBodies,
  namesOf,
  nodesIn,
  outlineOf,
} from '../../../hcl/syntax.ts';
import { isConfigurationFile } from '../../configuration/declarations.ts';
import { moduleBody } from '../../links/local-modules.ts';
import { bucketNotes, statesOf } from '../../links/remote-states.ts';
import { generatedBodies, terragruntUnits } from '../../links/terragrunt-units.ts';
import { cdktfStacks, outputOf } from './cdktf.ts';
import { readTerramate } from './terramate.ts';

export const noBackendNote = 'It declares no backend. Add one, so that its state outlives the job.';

export const detection: Detection = { find: findRoots };

/** Root modules, Terragrunt units and the stacks of CDK for Terraform. */
function findRoots(files: Repository, context: DetectionContext): FoundStacks {
  const bodies = new Map([...files.folders.keys()].map((folder) => [folder, configurationOf(files, folder)]));
  const bodyOf = (path: string): Body => bodies.get(path) ?? mergeBodies([]);
  const isReleased = (path: string): boolean =>
    !samples.test(posix.relative(files.start, path)) || backendsOf(bodyOf(path)).length > 0;
  const having = (isKind: (names: readonly string[]) => boolean): string[] =>
    [...files.folders].flatMap(([path, names]) => (isKind(names) && isReleased(path) ? [path] : []));
  const apps = having((names) => names.includes('cdktf.json'));
  const synthesized = apps.map((path) => outputOf(files, path));
  const units = terragruntUnits(files);
  const terramate = readTerramate(files);
  const called = new Set([...bodies].flatMap(([folder, body]) => localSourcesOf(folder, body)));
  const wrapped = wrappedNames(files, units.stacks);
  // A folder without a backend is a root unless it looks like a module, or only holds files that roots link to.
  function isRoot(path: string): boolean {
    if (synthesized.some((output) => isBelow(path, output))) return false;
    if (terramate.lacksCode(path)) return true;
    if (!files.folders.get(path)?.some(isConfigurationFile)) return false;
    const backends = backendsOf(bodyOf(path));
    // Modules for Terragrunt have an empty backend block.
    if (backends.length > 0 && !(units.stacks.length > 0 && backends.some(isPartial))) return true;
    const types = bodyOf(path).blocks.map(({ header }) => header[0] ?? '');
    const onlyDeclares =
      types.length > 0 && types.every((type) => /^(?:provider|variable|locals|terraform)$/.test(type));
    return !(
      called.has(path) ||
      wrapped.has(posix.basename(path)) ||
      /(?:^|\/)_?modules?(?:\/|$)/.test(path) ||
      onlyDeclares
    );
  }
  const roots = having((names) => !context.isProject(names) && !names.includes('terragrunt.hcl')).filter(isRoot);
  const stacks = [
    ...roots.map((path) => terraformRoot(files, path, bodyOf(path))),
    ...units.stacks.filter(({ params }) => isReleased(params.path)),
    ...apps.flatMap((path) => cdktfStacks(files, path, context)),
  ];
  return { stacks, notes: units.notes };
}

/** The folder names of modules that Terragrunt may run. A unit's `source` is often computed, from its own name too. */
function wrappedNames({ folders, read }: Repository, units: readonly FoundStack[]): Set<string> {
  const sources = [...(units.length > 0 ? folders : [])].flatMap(([folder, names]) =>
    names
      .filter((name) => /^[^.].*\.hcl$/.test(name))
      .flatMap((name) => attributesIn(parseHcl(name, read(folder, name) ?? '')))
      .flatMap(([name, value]) => (name.includes('source') ? [value] : [])),
  );
  const endings = nodesIn(sources).flatMap(
    (node) => outlineOf(node, () => '*')?.match(/(?<=\/)[\w-]+(?=[/.]*(?:\?|$))/g) ?? [],
  );
  return new Set([...endings, ...units.map(({ params }) => posix.basename(params.path))]);
}

const backendsOf = (body: Body): Block[] =>
  blocksOf(body, 'terraform').flatMap((settings) => [...blocksOf(settings, 'backend'), ...blocksOf(settings, 'cloud')]);

/** A block in the JSON syntax, which has no span, is generated for a root and does not count. */
const isPartial = ({ header: [type, name], attributes, blocks, end }: Block): boolean =>
  type === 'backend' && end > 0 && (name === 's3' ? !attributes.has('key') : attributes.size + blocks.length === 0);

/** A folder's configuration, with its Terragrunt unit and the code that the unit generates. */
function configurationOf(files: Repository, folder: string): Body {
  const isUnit = files.folders.get(folder)?.includes('terragrunt.hcl');
  const unit = parseHcl('terragrunt.hcl', (isUnit && files.read(folder, 'terragrunt.hcl')) || '');
  return mergeBodies([moduleBody(files, folder), unit, ...generatedBodies(unit)]);
}

const localSourcesOf = (folder: string, body: Body): string[] =>
  attributesIn(body).flatMap(([name, value]) => {
    const source = name === 'source' ? constantOf(value) : undefined;
    return source?.startsWith('.') ? [posix.join(folder, localSourcePath(source), '.')] : [];
  });

/** The tool that a folder's files, or the nearest version file, point to. */
export function toolOf({ folders, read }: Repository, path: string): 'terraform' | 'tofu' | 'terragrunt' {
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

function terraformRoot(files: Repository, path: string, body: Body): FoundStack {
  const backends = backendsOf(body);
  const tool = toolOf(files, path);
  const varFiles = [...files.folders]
    .filter(([folder, names]) => folder === path || (isBelow(folder, path) && !names.some(isConfigurationFile)))
    .flatMap(([folder, names]) => names.map((name) => posix.join(posix.relative(path, folder), name)))
    .filter((name) => /\.tfvars(?:\.json)?$/.test(name) && !/^(?:terraform|[^/]*\.auto)\.tfvars/.test(name));
  const notes = [
    ...(backends.length > 0 ? [] : [noBackendNote]),
    ...(backends.some(isPartial)
      ? ['Its backend block is incomplete. Set `backend_config`.']
      : bucketNotes(files, { path })),
    ...(varFiles.length > 0 ? [`Set \`var_files\` if it needs any of ${varFiles.join(', ')}.`] : []),
    ...(expressionsIn(body).some((node) => namesOf(node).join('.') === 'terraform.workspace')
      ? ['It uses workspaces. Set `workspace`; `${ctx.slug}` gives one per pull request.']
      : []),
  ];
  const params = { path, ...(tool === 'terraform' ? {} : { tool }) };
  const { keys, dependencies } = statesOf(files, params);
  const outline = body.blocks
    .flatMap(({ header }) => (header[0] === 'resource' || header[0] === 'module' ? header.join('.') : []))
    .sort()
    .join();
  const root = { name: path, adapter: 'terraform', params, dependencies, outline, notes };
  return { ...root, keys: [`folder:${path}`, ...keys], ...variableFileDoubt(params, varFiles) };
}

/**
 * A root with a choice of variable files is probably applied once for each, and only its scripts know to which state.
 * If its folder names an environment, the files are all for that one.
 */
function variableFileDoubt(params: FoundStack['params'], files: string[]): Pick<FoundStack, 'doubt' | 'paramsIn'> {
  if (namesEnvironment(params.path) || (files.length < 2 && !files.some(namesEnvironment))) return {};
  const meaningOf = (word: string): string => environmentOf.get(word) ?? word;
  return {
    doubt: `it may be applied once for each of ${files.join(', ')}. Each line needs its \`var_files\`, and its own \`workspace\` or \`backend_config\`.`,
    paramsIn(environment) {
      const own = files.filter((file) => wordsOf(file).map(meaningOf).includes(meaningOf(environment)));
      return own.length === 1 ? { ...params, var_files: own } : params;
    },
  };
}
