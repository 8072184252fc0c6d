import { registry } from '../../../shared/adapters/registry.ts';
import { advised, type Step } from '../../../shared/errors/advice.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import type {
  DetectionContext,
  FoundStack,
  FoundStacks,
  PlacedStack,
} from '../../../shared/iac/definition/detection.ts';
import { defaultToolOf, loadParts } from '../../../shared/iac/stack-tools.ts';
import { noBackendNote } from '../../../shared/iac/terraform/cli/init/find-roots.ts';
import { readTerramate } from '../../../shared/iac/terraform/cli/init/terramate.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { compareTexts } from '../../../shared/text/compare.ts';
import { annotate } from './line-notes.ts';
import { type Answers, type Doubt, settles } from './model/doubts.ts';
import { flowText, type NewLine, oneLine } from './model/line-text.ts';
import { packageManagerOf } from './repository/package-manager.ts';
import { readProject } from './repository/project-folders.ts';
import { type RepositoryFiles, repositoryFiles } from './repository/repository-files.ts';
import { sampleFolderOf, withoutSamples } from './repository/sample-folders.ts';
import { atlantisProjects } from './stacks/atlantis.ts';
import { environmentsOf } from './stacks/environments.ts';
import { lineIds } from './stacks/line-ids.ts';
import { type Links, linkStacks } from './stacks/link-stacks.ts';

export interface StackLines {
  readonly lines: readonly NewLine[];
  /** The lines as rows below `changes`, each with its notes as comments. */
  readonly rows: readonly string[];
  /** The environments whose Terragrunt units are all known to use Terraform, not OpenTofu. */
  readonly onTerraform: readonly string[];
  readonly warnings: readonly Problem[];
  readonly doubts: readonly Doubt[];
}

/**
 * Lines for the stacks in and below a folder, each in one environment.
 *
 * @param reserved the ids of the plan's other lines.
 * @param previews the environments that pull requests apply. They get no line: a root has one state, and a preview
 *   would apply unmerged code to it.
 * @throws LockkeeperError USAGE for an `atlantis.yaml` that is not valid.
 */
export async function stackLines(
  files: RepositoryFiles,
  reserved: readonly string[],
  previews: readonly string[],
  answers: Answers,
): Promise<StackLines> {
  const found = await stacksIn(files, answers);
  const { accepted, refusals } = usable(found.stacks);
  const { stacks, doubts } = place(accepted, reserved, previews, answers);
  const links = linkStacks(stacks);
  const written = stacks.map((stack) => {
    const own = links.get(stack.id);
    return { line: lineOf(stack, own), notes: [...stack.notes.map((text) => ({ text })), ...(own?.notes ?? [])] };
  });
  const { rows, messages } = annotate(written);
  const notes = [...files.notes(), ...found.notes, ...refusals, ...messages];
  return {
    lines: written.map(({ line }) => line),
    rows,
    onTerraform: onTerraform(stacks),
    doubts: [...doubts, ...found.doubts],
    warnings: notes.map((note) => ({ code: 'INIT_INCOMPLETE', message: oneLine(note) })),
  };
}

/** A list of Atlantis projects is taken as complete: a root that is not on it may have been left out on purpose. */
async function stacksIn(files: RepositoryFiles, answers: Answers): Promise<FoundStacks & Pick<StackLines, 'doubts'>> {
  const found = await findStacks(files);
  const { stacks, notes, discovers } = atlantisProjects(files);
  const others = found.stacks.filter(
    (root) => isInCluster(root) || !stacks.some(({ params }) => params.path === root.params.path),
  );
  const added = others.filter(({ adapter, params }) => adapter !== 'terraform' || discovers(params.path));
  const unlisted = others.filter((root) => !added.includes(root) && !root.notes.includes(noBackendNote));
  const paths = unlisted.map(({ params }) => params.path).join(', ');
  const { kept, doubts } = withoutSamples(
    files,
    'stacks',
    added.map(({ params }) => params.path),
    answers,
  );
  return {
    stacks: [...stacks, ...added.filter(({ params }) => kept.has(params.path))],
    doubts,
    notes: [
      ...found.notes,
      ...notes,
      ...(paths ? [`No line was written for ${paths}: not among the Atlantis projects.`] : []),
    ],
  };
}

const isInCluster = ({ adapter }: FoundStack): boolean => defaultToolOf(adapter)?.op.stack?.inCluster === true;

/** What every tool's detection finds, in the order of the paths. Stacks in a cluster come last. */
async function findStacks(files: RepositoryFiles): Promise<FoundStacks> {
  const detections = await loadParts(({ detection }) => detection);
  const context: DetectionContext = {
    isProject: (names) => detections.some(({ isProject }) => isProject?.(names)),
    nodeCommands(folder, program, from) {
      const project = readProject(files);
      const app = project.open(folder);
      const manager = packageManagerOf(project, app);
      const start = app.packages.includes(from) ? [...manager.executable(program), program] : ['npx', '--yes', from];
      return { start: start.join(' '), ...(app.hasFile('package.json') && { install: manager.setup('with-scripts') }) };
    },
  };
  const found = detections.map((detection) => detection.find(files, context));
  const all = found.flatMap(({ stacks }) => stacks);
  // Terramate orders the stacks of any tool.
  const inFolders = all.filter((stack) => !isInCluster(stack)).map(readTerramate(files).complete);
  const key = ({ params }: FoundStack): string => params.path.replaceAll('/', '\0');
  inFolders.sort((a, b) => compareTexts(key(a), key(b)));
  return { stacks: [...inFolders, ...all.filter(isInCluster)], notes: found.flatMap(({ notes }) => notes) };
}

function usable(stacks: readonly FoundStack[]): { readonly accepted: FoundStack[]; readonly refusals: string[] } {
  const byState = new Map<string, FoundStack>();
  const refusals: string[] = [];
  for (const stack of stacks) {
    const state = stateOf(stack);
    const line = flowText(lineOf({ ...stack, id: 'stack', environment: 'production' }, undefined));
    const problem = byState.has(state)
      ? `it would share its state with ${byState.get(state)?.name}.`
      : readPlan(`version: 1\nchanges: [${line}]\n`, 'plan', registry).problems[0]?.message;
    if (problem === undefined) byState.set(state, stack);
    else refusals.push([`No line was written for ${stack.name}: ${problem}`, ...stack.notes].join(' '));
  }
  return { accepted: [...byState.values()], refusals };
}

/** As in the ledger, a stack with a `name` is identified by that instead of its folder. */
function stateOf({ adapter, params }: FoundStack): string {
  const keys = [...(defaultToolOf(adapter)?.op.keyParams ?? []), 'backend_config', params['name'] ? 'name' : 'path'];
  return JSON.stringify(keys.map((key) => [key, params[key]]));
}

const subjectOf = (stack: FoundStack): string => `stack ${stateOf(stack)}`;

function place(
  found: readonly FoundStack[],
  reserved: readonly string[],
  previews: readonly string[],
  { settled }: Answers,
): { readonly stacks: PlacedStack[]; readonly doubts: Doubt[] } {
  const ids = lineIds(
    found.map(({ name }) => name),
    reserved,
  );
  const environments = environmentsOf(found, (stack) => settled?.get(subjectOf(stack)));
  const stacks: PlacedStack[] = [];
  const doubts: Doubt[] = [];
  for (const [at, stack] of found.entries()) {
    const [id = '', environment] = [ids[at], environments[at]];
    if (environment === undefined) {
      doubts.push(stackDoubt({ ...stack, id }, stack.doubt ?? 'its name does not settle its environment.', previews));
      continue;
    }
    // mutation-point: init.no-stack-in-preview
    if (!previews.includes(environment)) stacks.push({ ...stack, id, environment });
    else doubts.push(stackDoubt({ ...stack, id }, `the policy lets pull requests apply ${environment}.`, previews));
  }
  return { stacks, doubts };
}

function stackDoubt(stack: Omit<PlacedStack, 'environment'>, why: string, previews: readonly string[]): Doubt {
  const { name, params } = stack;
  const shown = String(params['values_files'] ?? (name.startsWith(params.path) ? name : `${name} in ${params.path}`));
  const isLasting = (typed: string): boolean => typed !== 'preview' && !previews.includes(typed);
  return {
    saw: `No line was written for ${shown}: ${why}`,
    remedy:
      "To release it, copy its line from the plan's last comment to `changes`, and name an environment that has `stacks` in the policy. For previews, give it a workspace, stack or namespace with `${ctx.slug}`.",
    line: flowText(lineOf({ ...stack, environment: 'NAME' }, undefined)),
    query: {
      text: `Which environment is ${shown} released to, after a merge?`,
      accepts: {
        test: (typed) => /^[a-z][a-z0-9]{0,30}$/.test(typed) && isLasting(typed),
        retry: 'Type a name such as staging, of an environment that pull requests do not apply.',
      },
      answer: settles(subjectOf(stack)),
    },
  };
}

function onTerraform(stacks: readonly PlacedStack[]): string[] {
  const units = stacks.filter(({ params, engine }) => params['tool'] === 'terragrunt' && engine !== undefined);
  return [...Map.groupBy(units, ({ environment }) => environment)].flatMap(([environment, group]) =>
    group.every(({ engine }) => engine === 'terraform') ? [environment] : [],
  );
}

/** For a plan file that exists: a warning about the stacks that it has no line for. */
export async function stacksWithoutLines(cwd: string, paths: readonly unknown[]): Promise<Problem[]> {
  const files = repositoryFiles(cwd);
  const found = (await findStacks(files)).stacks.map(({ params }) => params.path);
  const missing = new Set(found.filter((path) => !paths.includes(path) && !sampleFolderOf(files, path)));
  if (missing.size === 0) return [];
  const step: Step = {
    verb: 'init',
    flags: { plan: 'new.plan.yaml', 'dry-run': true },
    how: 'and copy the lines that you want',
  };
  const message = `The plan has no line for the stacks in ${[...missing].join(', ')}.`;
  return [{ code: 'INIT_INCOMPLETE', message: oneLine(message), ...advised(step) }];
}

function lineOf(stack: PlacedStack, links: Links | undefined): NewLine {
  const { id, adapter, environment, watches } = stack;
  const after = [...(links?.after.keys() ?? [])];
  const skips = watches === undefined ? links?.isComplete : watches !== 'everything';
  return {
    id,
    adapter,
    op: registry.ops(adapter)[0] ?? '',
    environments: [environment],
    params: {
      ...(stack.paramsIn?.(environment) ?? stack.params),
      ...(after.length > 0 && { depends_on: after }),
      ...(skips && { when_changed: watches?.length ? watches : true }),
    },
  };
}
