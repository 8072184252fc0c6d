import { registry } from '../../../shared/adapters/registry.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { orderLines } from '../../../shared/plan/order.ts';
import { readPlan } from '../../../shared/plan/read.ts';
import { atlantisProjects } from './atlantis.ts';
import { type FoundStack, findRoots } from './find-roots.ts';
import { blockLines, flowText, type NewLine } from './line-text.ts';
import { type RepositoryFiles, repositoryFiles } from './repository-files.ts';

export interface StackLines {
  readonly lines: readonly NewLine[];
  /** The lines as rows below `changes`, each with its notes as comments. */
  readonly rows: readonly string[];
  readonly warnings: readonly Problem[];
}

/**
 * Lines for the stacks in and below a folder. They run in production only: a root has one state, and a preview would apply unmerged code to it.
 *
 * @param reserved the ids of the plan's other lines.
 * @throws LockkeeperError USAGE for an `atlantis.yaml` that is not valid.
 */
export function stackLines(files: RepositoryFiles, reserved: readonly string[]): StackLines {
  const { stacks, notes } = stacksIn(files);
  const taken = new Set(reserved);
  const accepted = new Map<string, { readonly stack: FoundStack; readonly id: string }>();
  for (const stack of stacks) {
    const id = freeId(stack.name, taken);
    const { path, workspace, stack: name, backend_config } = stack.params;
    const state = JSON.stringify([path, workspace, name, backend_config]);
    const problem = accepted.has(state)
      ? `it would share its state with line ${accepted.get(state)?.id}.`
      : validateLine(lineOf(stack, id, []));
    if (problem === undefined) accepted.set(state, { stack, id });
    else notes.push([`No line was written for ${stack.name}: ${problem}`, ...stack.notes].join(' '));
  }
  const idsOf = (name: string): string[] =>
    [...accepted.values()].flatMap(({ stack, id }) => (stack.name === name ? [id] : []));
  const lines: NewLine[] = [];
  const rows: string[] = [];
  for (const { stack, id } of accepted.values()) {
    const after = [...new Set(stack.after)];
    const unmatched = after.filter((name) => idsOf(name).length === 0);
    const own = [...stack.notes, ...unmatched.map((name) => `It depends on ${name}, which has no line.`)];
    const line = lineOf(stack, id, after.flatMap(idsOf));
    lines.push(line);
    rows.push('', ...[...own.map((note) => `# ${oneLine(note)}`), ...blockLines(line)].map((row) => `  ${row}`));
    notes.push(...own.map((note) => `Line ${id}: ${note}`));
  }
  return { lines, rows, warnings: notes.map((note) => ({ code: 'INIT_INCOMPLETE', message: oneLine(note) })) };
}

/** A list of Atlantis projects is taken as complete: a root that is not on it may have been left out on purpose. */
function stacksIn(files: RepositoryFiles): { readonly stacks: FoundStack[]; readonly notes: string[] } {
  const found = findRoots(files);
  const { stacks, notes } = atlantisProjects(files);
  if (stacks.length === 0) return { stacks: withoutCycles(found), notes: [...files.notes(), ...notes] };
  const { pulumi = [], terraform = [] } = Object.groupBy(found, ({ adapter }) => adapter);
  const unlisted = terraform.filter((root) => !stacks.some(({ params }) => params.path === root.params.path));
  return {
    stacks: [...stacks.map((project) => withDependencyNotes(project, terraform)), ...pulumi],
    notes: [
      ...files.notes(),
      ...notes,
      ...unlisted.map(({ name }) => `No line was written for ${name}: it is not an Atlantis project.`),
    ],
  };
}

/** Roots can read each other's state, but lines cannot depend on each other. */
function withoutCycles(stacks: FoundStack[]): FoundStack[] {
  const names = new Set(stacks.map(({ name }) => name));
  const [cycle] = orderLines(
    new Map(stacks.map(({ name, after = [] }) => [name, after.filter((other) => names.has(other))])),
  ).circles;
  if (cycle === undefined) return stacks;
  const note = `${[...new Set(cycle)].join(', ')} read each other. Choose their order with \`depends_on\`.`;
  const unlinked = ({ after = [], notes, ...stack }: FoundStack): FoundStack => ({
    ...stack,
    after: after.filter((name) => !cycle.includes(name)),
    notes: [...notes, note],
  });
  return withoutCycles(stacks.map((stack) => (cycle.includes(stack.name) ? unlinked(stack) : stack)));
}

/** A folder can hold several Atlantis projects, so dependencies on it are ambiguous and become notes. */
function withDependencyNotes(project: FoundStack, roots: readonly FoundStack[]): FoundStack {
  const root = roots.find(({ params }) => params.path === project.params.path);
  const matched = (root?.after ?? []).map(
    (folder) => `It reads the stack in ${folder}. Check that \`depends_on\` names its line.`,
  );
  return { ...project, notes: [...project.notes, ...matched, ...(root?.dependencyNotes ?? [])] };
}

/** For a plan file that exists: a warning about the stacks that it has no line for. */
export function stacksWithoutLines(cwd: string, paths: readonly unknown[]): Problem[] {
  const missing = new Set(
    findRoots(repositoryFiles(cwd)).flatMap(({ params: { path } }) => (paths.includes(path) ? [] : [path])),
  );
  if (missing.size === 0) return [];
  const hint = 'Run `lockkeeper init --plan new.plan.yaml --dry-run` and copy the lines that you want.';
  const message = `The plan has no line for the stacks in ${[...missing].join(', ')}.`;
  return [{ code: 'INIT_INCOMPLETE', message: oneLine(message), hint }];
}

const lineOf = ({ adapter, params }: FoundStack, id: string, after: readonly string[]): NewLine => ({
  id,
  adapter,
  op: registry.ops(adapter)[0] ?? '',
  environments: ['production'],
  params: { ...params, ...(after.length === 0 ? {} : { depends_on: after }) },
});

const validateLine = (line: NewLine): string | undefined =>
  readPlan(`version: 1\nchanges: [${flowText(line)}]\n`, 'plan', registry).problems[0]?.message;

function freeId(name: string, taken: Set<string>): string {
  const slug = name
    .normalize('NFD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z0-9_]+/g, '-')
    .slice(-50)
    .replace(/^-|-$/g, '');
  const base = /^[a-z]/.test(slug) ? slug : `root-${slug}`.replace(/-$/, '');
  let id = base;
  for (let count = 2; taken.has(id); count += 1) id = `${base}-${count}`;
  taken.add(id);
  return id;
}

const oneLine = (text: string): string => text.replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' ');
