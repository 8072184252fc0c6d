import { posix } from 'node:path';
import { parse, YAMLError } from 'yaml';
import { z } from 'zod';
import { type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { stackTools } from '../../../shared/iac/stack-tools.ts';
import { versionFault } from '../../../shared/iac/values/version.ts';
import { maxBytes } from '../../../shared/input/limits.ts';
import { convertWorkflow, type Workflow } from './atlantis-workflow.ts';
import { type FoundStack, toolOf } from './find-roots.ts';
import type { RepositoryFiles } from './repository-files.ts';

/** https://www.runatlantis.io/docs/repo-level-atlantis-yaml */
const projectSchema = z.looseObject({
  dir: z.string().min(1),
  name: z.string().nullish(),
  workspace: z.string().nullish(),
  workflow: z.string().nullish(),
  terraform_version: z.string().nullish(),
  terraform_distribution: z.enum(['terraform', 'opentofu']).nullish(),
  execution_order_group: z.coerce.number().default(0),
  depends_on: z.array(z.string()).nullish(),
});
const fileSchema = z.looseObject({
  version: z.unknown().optional(),
  projects: z.array(projectSchema).nullish(),
  workflows: z.record(z.string(), z.record(z.string(), z.unknown()).nullable()).nullish(),
});
type Project = z.infer<typeof projectSchema>;
type Config = z.infer<typeof fileSchema>;

const counterparts = new Map([
  ['apply_requirements', 'set `approvers` in lockkeeper.yaml'],
  ['autoplan', 'every line is planned; see `plan_on_pull_request`'],
  ['branch', 'lockkeeper.yaml decides which branch is released'],
]);

const unconverted = (given: object, converted: object): string[] =>
  Object.keys(given)
    .filter((key) => !Object.hasOwn(converted, key))
    .map((key) => `\`${key}\`${counterparts.has(key) ? ` (${counterparts.get(key)})` : ''}`);

/** The projects of an `atlantis.yaml`, and notes on its other settings. @throws LockkeeperError USAGE for a file that is not valid. */
export function atlantisProjects(files: RepositoryFiles): { readonly stacks: FoundStack[]; readonly notes: string[] } {
  const file = ['atlantis.yaml', 'atlantis.yml'].find((name) => files.folders.get(files.start)?.includes(name));
  if (file === undefined) return { stacks: [], notes: [] };
  const read = files.readExactly(posix.join(files.start, file), maxBytes.atlantis) ?? { text: '' };
  if ('fault' in read) throw refusal(`${file} ${read.fault}.`);
  const config = configOf(file, read.text);
  const lost = (what: readonly string[]): string[] =>
    what.length === 0 ? [] : [`Not carried over from ${file}: ${what.join(', ')}.`];
  const projects = (config.projects ?? []).flatMap((project) => expanded(files, project));
  const stacks = projects.map((project) => {
    const earlier = projects.filter((other) => other.execution_order_group < project.execution_order_group);
    const previous = Math.max(...earlier.map((other) => other.execution_order_group));
    const previousGroup = earlier.filter((other) => other.execution_order_group === previous);
    const after = [...(project.depends_on ?? []), ...previousGroup.map(nameOf)];
    const stack = stackOf(files, config, project);
    const missing = files.folders.has(project.dir) ? [] : [`The folder ${project.dir} was not found.`];
    return { ...stack, after, notes: [...lost(stack.notes), ...missing] };
  });
  return {
    stacks,
    notes: lost([
      ...unconverted(config, fileSchema.shape),
      ...(projects.length === 0 && config.workflows ? ['`workflows`'] : []),
    ]),
  };
}

function configOf(file: string, text: string): Config {
  try {
    // Scalars stay text: a workspace `010` is not the number 10.
    const options = { schema: 'failsafe', merge: true, logLevel: 'error', maxAliasCount: 10_000 } as const;
    return fileSchema.parse(parse(text, { ...options, customTags: ['null'] }) ?? {});
  } catch (error) {
    let where = 'its aliases';
    if (error instanceof YAMLError) where = `line ${error.linePos?.[0].line}`;
    if (error instanceof z.ZodError) where = error.issues[0]?.path.join('.') || 'its top level';
    throw refusal(`${file} is not valid: check ${where}.`);
  }
}

const refusal = (message: string): LockkeeperError =>
  usageError(message, 'Nothing was written. Fix or move the file, then run `lockkeeper init` again.');

/** One project per folder that `dir` matches. */
function expanded({ start, folders }: RepositoryFiles, project: Project): Project[] {
  const dir = posix.join(start, project.dir, '.');
  const matches = /[*?[]/.test(dir)
    ? [...folders].filter(
        ([path, names]) => posix.matchesGlob(path, dir) && names.some((name) => /\.(?:tf|tofu|hcl)$/.test(name)),
      )
    : [];
  return matches.length === 0 ? [{ ...project, dir }] : matches.map(([path]) => ({ ...project, dir: path }));
}

const nameOf = ({ name, dir, workspace }: Project): string =>
  name ?? (workspace && workspace !== 'default' ? `${dir}-${workspace}` : dir);

function stackOf(files: RepositoryFiles, config: Config, project: Project): FoundStack {
  const { dir: path, terraform_distribution: distribution } = project;
  const workspace = project.workspace || 'default';
  const { varFiles, variables, backend, notes, ...workflow } = workflowOf(config, project, workspace);
  // Atlantis's own plan step loads this file without being told to.
  if (files.read(path, `env/${workspace}.tfvars`) !== undefined && !varFiles.includes(`env/${workspace}.tfvars`))
    varFiles.push(`env/${workspace}.tfvars`);
  const detected = toolOf(files, path);
  const tool =
    workflow.tool ?? (distribution && detected !== 'terragrunt' ? distribution.replace('open', '') : detected);
  const version = project.terraform_version?.replace(/^v/, '');
  const unusable = version === undefined ? undefined : versionNote(tool, version);
  const params = {
    path,
    ...(tool === 'terraform' ? {} : { tool }),
    ...(version === undefined || unusable ? {} : { version }),
    ...(workspace === 'default' ? {} : { workspace }),
    ...(backend.length === 0 ? {} : { backend_config: backend }),
    ...(varFiles.length === 0 ? {} : { var_files: varFiles }),
    ...(Object.keys(variables).length === 0 ? {} : { variables }),
  };
  const allNotes = [...unconverted(project, projectSchema.shape), ...(unusable ? [unusable] : []), ...notes];
  return { name: nameOf(project), adapter: 'terraform', params, notes: allNotes };
}

function workflowOf({ workflows }: Config, { workflow, name, dir }: Project, workspace: string): Workflow {
  const stages = new Map(Object.entries(workflows ?? {})).get(workflow ?? 'default');
  const known = { WORKSPACE: workspace, REPO_REL_DIR: dir, PROJECT_NAME: name ?? '', DIR: '.' };
  const converted = convertWorkflow(stages ?? {}, new Map(Object.entries(known)));
  if (workflow && stages === undefined)
    return { ...converted, notes: [`workflow ${workflow} (defined on the Atlantis server)`] };
  return { ...converted, notes: converted.notes.map((note) => `${note} in workflow ${workflow ?? 'default'}`) };
}

function versionNote(tool: string, version: string): string | undefined {
  if (tool !== 'terraform' && tool !== 'tofu')
    return '`terraform_version` (put it in .terraform-version or .opentofu-version)';
  const usable = /^\d+\.\d+\.\d+$/.test(version) && versionFault(stackTools[tool], version, undefined) === undefined;
  return usable
    ? undefined
    : `\`terraform_version\` ${version} (\`version\` takes an exact release from ${stackTools[tool].minimumVersion} on)`;
}
