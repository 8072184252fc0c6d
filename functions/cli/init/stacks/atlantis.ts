import { posix } from 'node:path';
import { parse, YAMLError } from 'yaml';
import { z } from 'zod';
import { type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import type { FoundStack } from '../../../../shared/iac/definition/detection.ts';
import { stackTool } from '../../../../shared/iac/stack-tools.ts';
import { toolOf } from '../../../../shared/iac/terraform/cli/init/find-roots.ts';
import { bucketNotes, settingsOf, statesOf } from '../../../../shared/iac/terraform/links/remote-states.ts';
import { pinnedSourceNotes, unitAt } from '../../../../shared/iac/terraform/links/terragrunt-units.ts';
import { versionFault } from '../../../../shared/iac/values/version.ts';
import { maxBytes } from '../../../../shared/input/limits.ts';
import type { RepositoryFiles } from '../repository/repository-files.ts';
import { convertWorkflow, type Workflow } from './atlantis-workflow.ts';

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
  autoplan: z.looseObject({ enabled: z.string().nullish(), when_modified: z.array(z.string()).nullish() }).nullish(),
  apply_requirements: z.array(z.string()).nullish(),
});
const fileSchema = z.looseObject({
  version: z.unknown().optional(),
  projects: z.array(projectSchema).nullish(),
  autodiscover: z.looseObject({ mode: z.string().nullish(), ignore_paths: z.array(z.string()).nullish() }).nullish(),
  // These are the defaults of a plan.
  abort_on_execution_order_fail: z.unknown().optional(),
  parallel_plan: z.unknown().optional(),
  parallel_apply: z.unknown().optional(),
  workflows: z.record(z.string(), z.record(z.string(), z.unknown()).nullable()).nullish(),
});
type Project = z.infer<typeof projectSchema>;
type Config = z.infer<typeof fileSchema>;

const counterparts = new Map([
  ['automerge', 'Lockkeeper applies after the merge'],
  ['branch', 'only the default branch is released'],
]);

const isOff = (value: unknown): boolean => /^(?:false|no|off|null|)$/i.test(String(value));

const unconverted = (given: object, converted: object): string[] =>
  Object.entries(given)
    .filter(([key, value]) => !Object.hasOwn(converted, key) && !isOff(value))
    .map(([key]) => `\`${key}\`${counterparts.has(key) ? ` (${counterparts.get(key)})` : ''}`);

export interface AtlantisProjects {
  readonly stacks: readonly FoundStack[];
  /** Notes on the file's other settings. */
  readonly notes: readonly string[];
  /** Whether Atlantis would plan a root that is not among its projects. */
  discovers(path: string): boolean;
}

/** The projects of an `atlantis.yaml`. @throws LockkeeperError USAGE for a file that is not valid. */
export function atlantisProjects(files: RepositoryFiles): AtlantisProjects {
  const file = ['atlantis.yaml', 'atlantis.yml'].find((name) => files.folders.get(files.start)?.includes(name));
  if (file === undefined) return { stacks: [], notes: [], discovers: () => true };
  const read = files.readExactly(posix.join(files.start, file), maxBytes.atlantis) ?? { text: '' };
  if ('fault' in read) throw refusal(`${file} ${read.fault}.`);
  const config = configOf(file, read.text);
  const lost = (what: string): string => `Not carried over from ${file}: ${what}.`;
  const projects = (config.projects ?? []).flatMap((project) => expanded(files, project));
  const stacks = projects.map((project) => {
    const stack = stackOf(files, config, project);
    const missing = files.folders.has(project.dir) ? [] : [`The folder ${project.dir} was not found.`];
    return { ...stack, notes: [...stack.notes.map(lost), ...missing] };
  });
  const { mode, ignore_paths: ignored } = config.autodiscover ?? {};
  const unused = projects.length === 0 && config.workflows ? ['`workflows`'] : [];
  return {
    stacks,
    notes: [...unconverted(config, fileSchema.shape), ...unused].map(lost),
    discovers: (path) =>
      (mode === 'enabled' || projects.length === 0) &&
      !ignored?.some((glob) => [path, `${path}/`].some((one) => posix.matchesGlob(one, posix.join(files.start, glob)))),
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
  usageError(message, 'Nothing was written. Fix or move the file, then run the command again.');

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
  name ?? (workspace && workspace !== 'default' ? `${dir}/${workspace}` : dir);

function stackOf(files: RepositoryFiles, config: Config, project: Project): FoundStack {
  const { dir: path, terraform_distribution: distribution } = project;
  const workspace = project.workspace || 'default';
  const {
    varFiles,
    variables: given,
    filesBefore,
    backend,
    notes,
    ...workflow
  } = workflowOf(config, project, workspace);
  // Atlantis's own plan step loads this file without being told to.
  if (files.read(path, `env/${workspace}.tfvars`) !== undefined && !varFiles.includes(`env/${workspace}.tfvars`))
    varFiles.push(`env/${workspace}.tfvars`);
  // A line's `variables` win over its files, whereas on a command line the last flag does.
  const isOverridden = (name: string): boolean =>
    varFiles.slice(filesBefore.get(name)).some((file) => settingsOf(files, path, file)(name) !== undefined);
  const variables = Object.fromEntries(Object.entries(given).filter(([name]) => !isOverridden(name)));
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
  const reads = tool === 'terragrunt' ? unitAt(files, path) : { ...statesOf(files, params), engine: undefined };
  const declared = (project.depends_on ?? []).map((name) => ({ label: name, key: `project:${name}`, declared: true }));
  return {
    // An id needs Latin letters.
    name: /[a-z]/i.test(nameOf(project)) ? nameOf(project) : path,
    adapter: 'terraform',
    params,
    watches: watchesOf(files, project),
    keys: [`project:${nameOf(project)}`, `folder:${path}`, ...reads.keys],
    dependencies: [...declared, ...reads.dependencies],
    group: project.execution_order_group,
    engine: workflow.engine ?? (distribution === 'opentofu' ? 'tofu' : (distribution ?? reads.engine)),
    notes: [
      ...unconverted(project, projectSchema.shape),
      ...gateNotes(project),
      ...(tool === 'terragrunt'
        ? pinnedSourceNotes(files, path)
        : backend.length === 0
          ? bucketNotes(files, params)
          : []),
      ...(unusable ? [unusable] : []),
      ...notes,
    ],
  };
}

/** `approved` needs no note: every environment that `init` writes requires approval. */
function gateNotes({ apply_requirements: required, autoplan }: Project): string[] {
  const others = (required ?? []).filter((name) => name !== 'approved').join(' and ');
  return [
    ...(others ? [`\`apply_requirements\` ${others} (require reviews and checks in the branch's ruleset)`] : []),
    ...(isOff(autoplan?.enabled)
      ? ['`autoplan.enabled: false` (a release plans the line, and waits for approval)']
      : []),
  ];
}

/**
 * The patterns of `when_modified` that add to the project's own folder, which is always watched. Exclusions are dropped
 * and other wildcards become `*`, which can only cost a plan. A pattern that matches nothing would turn skipping off.
 */
function watchesOf(files: RepositoryFiles, { dir, autoplan }: Project): string[] {
  const patterns = (autoplan?.when_modified ?? []).map((pattern) =>
    posix.normalize(pattern.trim().replace(/(?:\?|\[[^\]]*\]|\{[^{}/]*\})+\*?/g, '*')).replace(/\/$/, ''),
  );
  return [...new Set(patterns)].filter((pattern) => {
    const path = posix.join(dir, pattern);
    const isOutside = /^\.\.(?:\/|$)/.test(pattern) && !path.startsWith('../') && !path.startsWith(`${dir}/`);
    return isOutside && !/[\\[\]{}]|(?:^|\/)atlantis\.ya?ml$/.test(pattern) && files.matchesAny(path);
  });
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
    return `\`terraform_version\` ${version} (put it in .terraform-version or .opentofu-version)`;
  const usable = /^\d+\.\d+\.\d+$/.test(version) && versionFault(stackTool(tool), version, undefined) === undefined;
  return usable
    ? undefined
    : `\`terraform_version\` ${version} (\`version\` takes an exact release from ${stackTool(tool).minimumVersion} on)`;
}
