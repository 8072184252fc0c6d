import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { registry } from '../../../../shared/adapters/registry.ts';
import { commandOf } from '../../../../shared/advice/command.ts';
import { problemSentences, say, spellProblem } from '../../../../shared/advice/sentences.ts';
import { orUndefined, type Problem, usageError } from '../../../../shared/errors/error.ts';
import type { LineReport, RunReport } from '../../../../shared/model/run/report.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { checkTarget } from '../../backends/check-target.ts';
import { findLedger } from '../../backends/local/find-ledger.ts';
import { uncommittableWarnings } from '../../checkout/project/ignored-files.ts';
import { type PlanFile, readPlanFile } from '../../checkout/project/plan-file.ts';
import { readPolicyFile } from '../../checkout/project/policy-file.ts';
import { repositoryRoot } from '../../checkout/project/project-folder.ts';
import { mergedRecipes } from '../../checkout/project/recipe-files.ts';
import {
  type Adoption,
  buildAdoptionLines,
  findUnmanaged,
  selectResources,
  type UnmanagedResource,
} from '../../init/adoptable.ts';
import { addIgnore, createPlanFile, missingIgnore } from '../../init/create-files.ts';
import { none } from '../../init/detect.ts';
import { draftOf, withLines } from '../../init/draft.ts';
import { editRows, extendFiles, policyWriteOf, replacePlan, writePolicy } from '../../init/extend-files.ts';
import type { AnswerName } from '../../init/model/doubts.ts';
import { type Asking, askForStarter, checkAnswers } from '../../init/questions.ts';
import { stacksWithoutLines } from '../../init/stack-lines.ts';
import { type Flags, type Outcome, unusedFlagWarnings } from '../../init/unused-flags.ts';
import { visibilityEdit } from '../../init/visibility.ts';
import type { Context, FrontEndContext } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import { findingsText } from '../../output/problem-text.ts';
import { createPrompt } from '../../output/prompt.ts';
import { ofRelease } from '../../selectors/declarations.ts';
import type { CommandHandler } from '../command.ts';
import { runCommand } from '../release/run.ts';

type InitInput = Input<never, 'adopt' | 'dryRun' | 'ci' | 'ciSource' | AnswerName> & Flags;
type InitContext = Asking & Partial<Pick<Context, 'reporter'>>;
type RunPlan = () => Promise<CommandResult>;

export const initCommand: CommandHandler<InitInput, FrontEndContext> = (input, context) =>
  initialize(input, { ...context, prompt: promptFor(context) }, async () => {
    // `init` writes into its own folder, but must not offer what the repository's ledger already manages.
    const { cwd, stateDir } = await findLedger('plan', ofRelease, input, context);
    if (cwd !== context.cwd || stateDir !== input.stateDir) return context.execute('plan', input, context);
    await checkTarget(input, context.cwd, 'write');
    return runCommand('plan')(input, context);
  });

/** Some CI runners give a job a terminal at which nobody sits, and a script may capture the questions. */
const promptFor = (context: Context): Asking['prompt'] =>
  context.environment['CI'] || !process.stderr.isTTY ? undefined : createPrompt(context);

const adoptedComment = `Existing resources, adopted by \`${commandOf({ verb: 'init' })}\`.`;

/**
 * Without a plan file, creates one from the repository's files. With one, offers the migrations that previews or production lack, or else
 * runs a plan and appends lines for the unmanaged resources it finds. With `--ci`, writes a workflow instead of adopting.
 * @throws LockkeeperError USAGE; errors from planning.
 */
export async function initialize(input: InitInput, context: InitContext, runPlan: RunPlan): Promise<CommandResult> {
  const { cwd } = context;
  const ignore = missingIgnore(cwd, input.stateDir);
  const isNewPlan = writesStarter(input, cwd);
  checkFlags(input, isNewPlan);
  let hasPlanned = false;
  const planned: RunPlan = () => {
    hasPlanned = true;
    return runPlan();
  };
  const written = withVisibility(await writeFiles(input, context, planned), input, cwd);
  const files = written.document as Written;
  const result = withWarnings(written, [
    ...unusedFlagWarnings(input, { ...filesAfter(files, input, cwd), isNewPlan, hasPlanned }).map((warning) =>
      spellProblem(warning, readerOf(input)),
    ),
    ...ignoredFileWarnings(files, cwd),
  ]);
  if (ignore !== undefined && !input.dryRun) addIgnore(cwd, ignore);
  if (ignore === undefined) return result;
  const paragraph = input.dryRun ? `+ .gitignore: ${ignore}` : `Added ${ignore} to .gitignore.`;
  const document = { ...result.document, ignored: ignore };
  return { ...result, document, text: (screen) => `${result.text(screen)}${paragraph}\n` };
}

/** What the document of `init` says about its files. */
interface Written {
  readonly path?: string;
  readonly policy?: string;
  readonly schema?: string;
  readonly edits?: readonly string[];
  /** With `--dry-run`: a new plan or the appended lines, an extended plan, and the policy. */
  readonly text?: string;
  readonly planText?: string;
  readonly policyText?: string;
  readonly ci?: { readonly files: readonly { readonly path: string; readonly action: string }[] };
  readonly warnings?: readonly Problem[];
}

function filesAfter(files: Written, { plan: path }: InitInput, cwd: string): Omit<Outcome, 'isNewPlan' | 'hasPlanned'> {
  const planText = files.planText ?? (existsSync(resolve(cwd, path)) ? undefined : files.text);
  const read = () => (planText ? readPlan(planText, path, registry, mergedRecipes(cwd)) : readPlanFile(cwd, path));
  return {
    cwd,
    plan: orUndefined(read)?.plan,
    policy: (files.policyText ? readPolicy(files.policyText, policyPath) : readPolicyFile(cwd))?.policy,
    keptWorkflow: files.ci?.files.find(({ action }) => action === 'kept')?.path,
  };
}

/** Comes last, so that a command that fails leaves the policy alone. */
function withVisibility(result: CommandResult, { visibility, dryRun = false }: InitInput, cwd: string): CommandResult {
  const { edits = [], policyText } = result.document as Written;
  const draft = result.exit === 0 ? visibilityEdit(cwd, visibility, policyText) : undefined;
  const policy = draft && policyWriteOf(cwd, draft);
  if (!draft || !policy) return result;
  if (!dryRun) writePolicy(cwd, policy);
  const changed = {
    policy: policy.path,
    edits: [...edits, ...draft.edits],
    ...(dryRun && { policyText: policy.text }),
  };
  return {
    ...result,
    document: { ...result.document, ...changed },
    text: (screen) => `${result.text(screen)}${editRows(draft.edits, dryRun, screen).join('\n')}\n`,
  };
}

function ignoredFileWarnings({ path, policy, schema, ci }: Written, cwd: string): Problem[] {
  // An editor may take its schema from the installed package.
  const copy = schema?.includes('node_modules') ? undefined : schema;
  const paths = [path, policy, copy, ...(ci?.files ?? []).map((file) => file.path)].filter(
    (file) => file !== undefined,
  );
  return uncommittableWarnings(cwd, paths);
}

function withWarnings(result: CommandResult, more: readonly Problem[]): CommandResult {
  if (more.length === 0) return result;
  const { warnings = [] } = result.document as Written;
  const document = { ...result.document, warnings: [...warnings, ...more] };
  return { ...result, document, text: (screen) => result.text(screen) + findingsText(more, screen) };
}

async function writeFiles(flags: InitInput, context: InitContext, runPlan: RunPlan): Promise<CommandResult> {
  const [{ ci }, { cwd, environment }] = [flags, context];
  const hasPlan = existsSync(resolve(cwd, flags.plan));
  const needsAnswers = writesStarter(flags, cwd);
  const input = needsAnswers ? { ...flags, ...(await askForStarter(flags, context)) } : flags;
  if (ci) return (await import('../../init/create-workflow.ts')).createWorkflow({ ...input, ci }, cwd, environment);
  if (!hasPlan) return createPlanFile(input, cwd);
  const file = readPlanFile(cwd, input.plan);
  const offer = input.adopt?.length ? { warnings: [] } : await extendFiles(input, file, context);
  if ('result' in offer) return offer.result;
  if (!input.adopt?.length && visibilityEdit(cwd, input.visibility)) return unchangedPlan(input, offer.warnings);
  // Adoption needs the providers' tokens. Its failure must not hide the offer.
  const sayOffer = (): void => {
    for (const warning of offer.warnings) context.reporter?.note(problemSentences(warning, readerOf(input)));
  };
  const seen = await runPlan().catch((error) => {
    sayOffer();
    throw error;
  });
  const result = await adopt(input, cwd, file, seen, offer.warnings);
  if (result === seen) sayOffer();
  return result;
}

const unchangedPlan = ({ plan, dryRun }: InitInput, warnings: readonly Problem[]): CommandResult => ({
  exit: 0,
  document: { created: false, path: plan, detected: null, added: [], warnings, ...(dryRun && { dryRun, text: '' }) },
  text: (screen) => findingsText(warnings, screen),
});

const writesStarter = ({ plan, adopt, ci }: InitInput, cwd: string): boolean =>
  !existsSync(resolve(cwd, plan)) && !adopt?.length && !(ci && hasOtherPlan(cwd));

const hasOtherPlan = (cwd: string): boolean =>
  readPolicyFile(cwd)?.policy?.plans.some(({ path }) => existsSync(resolve(repositoryRoot(cwd), path))) ?? false;

function checkFlags(input: InitInput, isStarter: boolean): void {
  checkAnswers(input);
  if (!input.ci && input.ciSource !== undefined)
    throw usageError('--ci-source needs --ci.', 'Add --ci github or --ci gitlab.');
  if (input.addMigrations && (input.ci || input.adopt?.length))
    throw usageError('--add-migrations cannot be combined with --ci or --adopt.', 'Run them one after the other.');
  if (input.production?.some((part) => part !== none) && !isStarter && (input.ci || input.adopt?.length))
    throw usageError(
      '--production cannot be combined with --adopt, or with --ci once there is a plan.',
      'Run them one after the other, --production first.',
    );
}

async function adopt(
  input: InitInput,
  cwd: string,
  file: PlanFile,
  seen: CommandResult,
  earlier: readonly Problem[],
): Promise<CommandResult> {
  const { environment, drift, lines } = seen.document as Partial<Pick<RunReport, 'environment' | 'drift' | 'lines'>>;
  // The plan failed before reading any resource, so return its error.
  if (environment === undefined || drift === undefined || lines === undefined) return seen;
  const found = selectResources(findUnmanaged({ drift, lines }, file.plan.lines), input.adopt ?? []);
  const ids = file.plan.lines.map(({ id }) => id);
  const { taken, left } = buildAdoptionLines(found, registry, { environment, ids });
  const paths = file.plan.lines.map(({ params }) => params['path'] ?? params['chart']);
  const warnings = [
    ...earlier,
    ...left.map(unadoptable),
    ...lines.flatMap(unreadLineWarnings),
    ...(await stacksWithoutLines(cwd, paths)),
  ].map((warning) => spellProblem(warning, readerOf(input)));
  if (taken.length === 0) return adoptionResult(input, [], warnings, '');
  const newLines = taken.map(({ line }) => line);
  const { bytes, added } = withLines(
    cwd,
    draftOf(file),
    newLines,
    adoptedComment,
    'Select fewer resources with --adopt, or add these manually',
  );
  if (!input.dryRun) replacePlan(cwd, file, bytes);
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
        : `${count(added.length, 'line')} with ${resources} added to ${plan}. ${say(readerOf(input), { verb: 'plan', to: 'review them' }, { verb: 'apply', to: 'adopt them' })}\n`;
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
