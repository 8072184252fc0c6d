import { existsSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import { LockkeeperError, type Problem, usageError } from '../../../shared/errors/error.ts';
import type { LineReport, RunReport } from '../../../shared/model/run/report.ts';
import { readPlan } from '../../../shared/plan/read.ts';
import { createFile, replaceFile, writeError, writing } from '../../../shared/platform/write-file.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { checkTarget } from '../backends/check-target.ts';
import { type PlanFile, readPlanBytes, readPlanFile } from '../checkout/plan-file.ts';
import { mergedRecipes } from '../checkout/recipe-files.ts';
import {
  type Adoption,
  buildAdoptionLines,
  findUnmanaged,
  selectResources,
  type UnmanagedResource,
} from '../init/adoptable.ts';
import { type Detected, detect } from '../init/detect.ts';
import { addIgnore, missingIgnore } from '../init/git-ignore.ts';
import { appendLines } from '../init/insert.ts';
import { flowText } from '../init/line-text.ts';
import { linkSchema } from '../init/schema-link.ts';
import { type StackLines, stackLines, stacksWithoutLines } from '../init/stack-lines.ts';
import { exampleTitles, type StarterPlan, starterPlan } from '../init/starter.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import type { CommandResult, Screen } from '../model/result.ts';
import { withFlags } from '../output/next-command.ts';
import { findingsText } from '../output/problem-text.ts';
import type { CommandHandler } from './command.ts';
import { runCommand } from './run.ts';

type InitInput = Input<never, 'adopt' | 'dryRun'>;
type RunPlan = () => Promise<CommandResult>;

export const initCommand: CommandHandler<InitInput> = (input, context) =>
  initialize(input, context, async () => {
    await checkTarget(input, context.cwd, 'write');
    return runCommand('plan')(input, context);
  });

const adoptedComment = 'Existing resources, adopted by `lockkeeper init`.';

/**
 * Without a plan file, creates one from the repository's files, offline. With one, runs a plan and appends lines for the unmanaged resources
 * it finds.
 * @throws LockkeeperError USAGE; errors from planning.
 */
export async function initialize(
  input: InitInput,
  { cwd }: Pick<Context, 'cwd'>,
  runPlan: RunPlan,
): Promise<CommandResult> {
  const ignore = missingIgnore(cwd, input.stateDir);
  const result = existsSync(resolve(cwd, input.plan)) ? await adopt(input, cwd, runPlan) : createPlanFile(input, cwd);
  if (ignore !== undefined && !input.dryRun) addIgnore(cwd, ignore);
  if (ignore === undefined) return result;
  const paragraph = input.dryRun ? `+ .gitignore: ${ignore}` : `Added ${ignore} to .gitignore.`;
  const document = { ...result.document, ignored: ignore };
  return { ...result, document, text: (screen) => `${result.text(screen)}${paragraph}\n` };
}

function createPlanFile(input: InitInput, cwd: string): CommandResult {
  if ((input.adopt ?? []).length > 0)
    throw usageError(
      `Cannot adopt resources: ${input.plan} does not exist.`,
      'Run `lockkeeper init` without --adopt first.',
    );
  const detected = detect(cwd);
  const roots = stackLines(cwd, detected.found.length > 0);
  const unread = (detected.notes ?? []).map((message): Problem => ({ code: 'INIT_INCOMPLETE', message }));
  const stacks = { ...roots, warnings: [...unread, ...roots.warnings] };
  const schema = linkSchema(cwd, input.plan);
  const generated = starterPlan(detected, stacks.rows);
  const starter = { ...generated, text: `${schema.modeline}\n${generated.text}` };
  const [problem] = readPlan(starter.text, input.plan, registry).problems;
  if (problem) throw new LockkeeperError(problem);
  if (!input.dryRun)
    createAll(cwd, [[input.plan, starter.text], ...(schema.copy ? [[schema.path, schema.copy] as const] : [])]);
  const schemaNote = schema.copy
    ? `${input.dryRun ? 'Would create' : 'Created'} ${schema.path} for editors. Commit it with the plan file.\n`
    : '';
  const { found, unsupported } = detected;
  const { todo, assumed, text } = starter;
  return {
    exit: 0,
    document: {
      created: !input.dryRun,
      path: input.plan,
      schema: schema.path,
      detected: { found, unsupported, todo, assumed, ...(stacks.lines.length === 0 ? {} : { stacks: stacks.lines }) },
      added: [],
      warnings: stacks.warnings,
      ...(input.dryRun ? { dryRun: true, text } : {}),
    },
    text: (screen) => createdText(input, detected, starter, stacks, screen) + schemaNote,
  };
}

const nextWithStacks =
  'Next: allow stacks in lockkeeper.yaml (at least `version: 1` and `environments: { production: { stacks: {} } }`) and commit it to the default branch. Then run `lockkeeper plan --env production`.';

function createdText(
  { plan, dryRun }: InitInput,
  { found, unsupported }: Detected,
  { text, todo, assumed }: StarterPlan,
  stacks: StackLines,
  { paint, columns }: Screen,
): string {
  const roots = stacks.lines.map(
    ({ id, adapter, params }) =>
      `${paint('done', '=')} ${id}: ${params['tool'] ?? adapter} in ${plain(String(params['path']))}`,
  );
  const notes = stacks.warnings.map(({ message }) => `${paint('open', '?')} ${message}`);
  const listOf = (evidence: readonly string[]): string => evidence.map((one) => plain(one)).join(', ');
  const seen = found.map(({ name, evidence }) => `${paint('done', '=')} ${name}: ${listOf(evidence)}`);
  const others = unsupported.map((one) => `${paint('open', '?')} ${one.name}: ${listOf(one.evidence)}. ${one.pointer}`);
  const guess = assumed ? [`${paint('open', '?')} No provider detected. Using ${exampleTitles} as examples.`] : [];
  const fill = todo.map(
    ({ path, placeholder, hint }) => `${paint('open', '?')} Fill in ${path} (${placeholder}). ${hint}`,
  );
  const next =
    roots.length > 0
      ? nextWithStacks
      : `Next: ${todo.length > 0 ? 'fill in the placeholders, then ' : ''}run \`lockkeeper validate\`. Try the plan against simulated providers with \`lockkeeper apply --sim\`.`;
  const summary = dryRun ? `Would create ${plan}:\n\n${text}` : `${paint('done', '+')} Created ${plan}.`;
  const paragraph = (rows: readonly string[]): string => wrapLines(rows.join('\n'), columns);
  // Do not wrap the file's content.
  return `${[paragraph([...seen, ...roots, ...others, ...guess]), dryRun ? summary : paragraph([summary]), paragraph([...notes, ...fill, next])].filter((part) => part !== '').join('\n')}\n`;
}

async function adopt(input: InitInput, cwd: string, runPlan: RunPlan): Promise<CommandResult> {
  const file = readPlanFile(cwd, input.plan);
  const seen = await runPlan();
  const { environment, drift, lines } = seen.document as Partial<Pick<RunReport, 'environment' | 'drift' | 'lines'>>;
  // The plan failed before reading any resource, so return its error.
  if (environment === undefined || drift === undefined || lines === undefined) return seen;
  const found = selectResources(findUnmanaged({ drift, lines }, file.plan.lines), input.adopt ?? []);
  const ids = file.plan.lines.map(({ id }) => id);
  const { taken, left } = buildAdoptionLines(found, registry, { environment, ids });
  const paths = file.plan.lines.map(({ params }) => params['path']);
  const warnings = [...left.map(unadoptable), ...lines.flatMap(unreadLineWarnings), ...stacksWithoutLines(cwd, paths)];
  if (taken.length === 0) return adoptionResult(input, [], warnings, '');
  const newLines = taken.map(({ line }) => line);
  const { bytes, added } = appendLines(file.bytes, newLines, adoptedComment);
  assertLinesAdded(cwd, file, bytes, taken);
  if (!input.dryRun) replace(cwd, file, bytes);
  return adoptionResult(input, taken, warnings, added);
}

function adoptionResult(
  input: InitInput,
  taken: readonly Adoption[],
  warnings: readonly Problem[],
  text: string,
): CommandResult {
  const { plan, dryRun } = input;
  const added = taken.map(({ line: { id, adapter, op }, keys }) => ({ id, adapter, op, keys }));
  const resources = count(taken.flatMap(({ keys }) => keys).length, 'resource');
  return {
    exit: 0,
    document: {
      created: false,
      path: plan,
      detected: null,
      added,
      warnings,
      ...(dryRun ? { dryRun: true, text } : {}),
    },
    text: (screen) => {
      const noted = findingsText(warnings, screen);
      if (added.length === 0)
        return `${noted}${screen.paint('done', '=')} No resources to adopt. ${plan} is unchanged.\n`;
      const lines = added.map(
        ({ id, adapter, op, keys }) =>
          `${screen.paint('done', '+')} ${id} (${adapter}.${op}): ${keys.map((key) => plain(key)).join(', ')}\n`,
      );
      const rest = dryRun
        ? `Would add to ${plan}:\n\n${text.replaceAll('\r', '')}\n`
        : `${count(added.length, 'line')} with ${resources} added to ${plan}. ${withFlags('Review them with `lockkeeper plan`, then adopt them with `lockkeeper apply`.', input)}\n`;
      return `${noted}${lines.join('')}${rest}`;
    },
  };
}

const unadoptable = ({ adapter, op, label }: UnmanagedResource): Problem => ({
  code: 'ADOPT_REQUIRED',
  message: `${label} is unmanaged, and ${adapter}.${op} cannot generate a line for it.`,
  hint: 'To manage it, add a line to the plan file manually.',
});

const unreadLineWarnings = ({ id, status, problem }: LineReport): Problem[] =>
  status === 'error' && problem
    ? [{ ...problem, message: `Could not check line ${id} for unmanaged resources: ${problem.message}` }]
    : [];

/** Checks that the edited file parses to the original lines followed by the new ones. */
function assertLinesAdded(cwd: string, { path, plan }: PlanFile, bytes: Buffer, taken: readonly Adoption[]): void {
  const { plan: after, problems } = readPlan(bytes, path, registry, mergedRecipes(cwd));
  const wanted = [...plan.lines.map(({ id }) => id), ...taken.map(({ line }) => line.id)];
  const same = JSON.stringify(after?.lines.map(({ id }) => id)) === JSON.stringify(wanted);
  if (same && problems.length === 0) return;
  const names = taken.map(({ line }) => line.id).join(', ');
  const message = `Adding the lines ${names} would make ${path} invalid${problems[0] ? `: ${problems[0].message}` : ''}.`;
  const hint = `Nothing was written. Select fewer resources with --adopt, or add these manually: ${taken.map(({ line }) => flowText(line)).join(' ')}`;
  throw usageError(message, hint);
}

/** Creates all of the files or none, so that `init` can be repeated. */
function createAll(cwd: string, files: readonly (readonly [name: string, text: string])[]): void {
  for (const [index, [name, text]] of files.entries()) {
    try {
      createFile(resolve(cwd, name), text);
    } catch (error) {
      for (const [created] of files.slice(0, index)) rmSync(resolve(cwd, created));
      throw writeError(name, error);
    }
  }
}

/** Replaces the file atomically, unless it was edited during planning. */
function replace(cwd: string, { path, bytes }: PlanFile, after: Buffer): void {
  if (!readPlanBytes(cwd, path).equals(bytes))
    throw usageError(`${path} changed during planning.`, 'Nothing was written. Run the command again.');
  writing(path, () => replaceFile(resolve(cwd, path), after));
}
