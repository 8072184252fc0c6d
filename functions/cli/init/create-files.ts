import { existsSync, rmSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import type { Reader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import { LockkeeperError, type Problem, usageError } from '../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../shared/input/limits.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import { planJsonSchema } from '../../../shared/plan/json-schema.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { appendToFile, createFile, writeError, writing } from '../../../shared/platform/write-file.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import { foldersUpToRoot, repositoryRoot } from '../checkout/project/project-folder.ts';
import type { Input } from '../model/input.ts';
import { addProduction } from './add-production.ts';
import { offerRows } from './closing-comment.ts';
import { type Detected, detect } from './detect.ts';
import { draftOf } from './draft.ts';
import { editRows, type PolicyWrite, policyWriteOf, writePolicy } from './extend-files.ts';
import { type Answers, doubtComment, doubtText, listOf } from './model/doubts.ts';
import { chooseParts, offerText } from './production-parts.ts';
import { scanProject } from './repository/project-files.ts';
import { repositoryFiles } from './repository/repository-files.ts';
import { type StackLines, stackLines } from './stack-lines.ts';
import { inReleaseOrder } from './stacks/environments.ts';
import { examplesText, idsInText, type StarterPlan, starterPlan } from './starter.ts';
import { previewEnvironments, starterPolicy } from './starter-policy.ts';

/** A path from the working directory, and the file's content. */
type NewFile = readonly [name: string, text: string];

interface Generated {
  readonly detected: Detected;
  readonly stacks: StackLines;
  readonly starter: StarterPlan;
  readonly plan: NewFile;
  readonly policy: PolicyWrite | undefined;
  /** What was set in an existing policy. */
  readonly edits: readonly string[];
  /** The sentences that offer what production lacks. */
  readonly offer: string | undefined;
  readonly hasProduction: boolean;
  readonly warnings: readonly Problem[];
}

/** Creates a plan file from the repository's files, and the policy that it needs. @throws LockkeeperError USAGE */
export async function createPlanFile(
  input: Input<never, 'adopt' | 'dryRun'> & Answers,
  cwd: string,
): Promise<CommandResult> {
  const { dryRun = false } = input;
  if ((input.adopt ?? []).length > 0)
    throw usageError(`Cannot adopt resources: ${input.plan} does not exist.`, 'Run the command without --adopt first.');
  const schema = linkSchema(cwd, input.plan);
  const generated = await generate(cwd, input.plan, schema.modeline, input);
  const { plan, policy, edits, warnings } = generated;
  if (!dryRun) {
    // A repeated `init` finds its settings in an existing policy, so that can come first.
    if (policy && !policy.isNew) writePolicy(cwd, policy);
    createAll(cwd, [...newFiles(generated), ...(schema.copy ? [[schema.path, schema.copy] as const] : [])]);
  }
  const schemaNote = schema.copy
    ? `${dryRun ? 'Would create' : 'Created'} ${schema.path} for editors. Commit it with the plan file.\n`
    : '';
  return {
    exit: 0,
    document: {
      created: !dryRun,
      path: input.plan,
      schema: schema.path,
      ...(policy && { policy: policy.path }),
      detected: detectedDocument(generated),
      added: [],
      ...(edits.length > 0 && { edits }),
      warnings,
      ...(dryRun && { dryRun, text: plan[1], ...(policy && { policyText: policy.text }) }),
    },
    text: (screen) => createdText(generated, dryRun, readerOf(input), screen) + schemaNote,
  };
}

async function generate(cwd: string, path: string, modeline: string, answers: Answers): Promise<Generated> {
  const files = repositoryFiles(cwd);
  const detected = detect(files, answers);
  const withoutStacks = starterPlan(detected, answers);
  const reserved = withoutStacks.examples.length > 0 ? [] : idsInText(withoutStacks.text);
  const root = repositoryRoot(cwd);
  const stacks = await stackLines(files, reserved, previewEnvironments(root), answers);
  const starter = starterPlan(detected, answers, stacks);
  const text = `${modeline}\n${starter.text}`;
  const { plan, problems } = readPlan(text, path, registry);
  if (problems[0]) throw new LockkeeperError(problems[0]);
  const policy = starterPolicy(
    root,
    relative(root, resolve(cwd, path)).replaceAll('\\', '/'),
    (plan as Plan).lines,
    stacks,
    answers.visibility,
  );
  const parts = await chooseParts(plan as Plan, answers.production, undefined);
  const start = { ...draftOf({ path, bytes: Buffer.from(text), plan: plan as Plan }), policy: policy.text };
  const draft = addProduction(cwd, start, parts);
  const offer = offerText(draft.plan, path);
  const doubts = [...starter.doubts, ...starter.hostDoubts, ...stacks.doubts];
  const closing = `${doubtComment(doubts)}${offer ? `\n${offerRows(offer)}` : ''}`;
  const notes = [...detected.notes, ...doubts.map(doubtText), ...starter.notes, ...policy.notes, ...draft.notes];
  return {
    detected,
    stacks,
    starter,
    plan: [path, closing ? `${String(draft.bytes).trimEnd()}\n${closing}` : String(draft.bytes)],
    policy: policyWriteOf(cwd, draft),
    edits: draft.edits,
    offer,
    hasProduction: draft.lines.length > 0,
    warnings: [...stacks.warnings, ...notes.map((message): Problem => ({ code: 'INIT_INCOMPLETE', message }))],
  };
}

const newFiles = ({ plan, policy }: Generated): NewFile[] => [
  plan,
  ...(policy?.isNew ? [[policy.path, policy.text] as const] : []),
];

function detectedDocument({ detected, starter, stacks }: Generated): CommandResult['document'] {
  const { found, unsupported, recipes, apps, migrations } = detected;
  return {
    found: [...found, ...foundHosts(starter)],
    unsupported,
    recipes,
    apps: apps.map(({ path }) => path),
    migrations: migrations.map(({ tool, folder }) => ({ name: tool.name, path: folder.path })),
    todo: starter.todo,
    assumed: starter.examples.length > 0,
    ...(stacks.lines.length > 0 && { stacks: stacks.lines }),
  };
}

const foundHosts = ({ deployments }: StarterPlan): Detected['found'] =>
  deployments.flatMap(({ host: { id, title }, evidence }) =>
    evidence.length > 0 ? { id, name: title, evidence } : [],
  );

function foundRows({ detected: { found, apps, migrations, cdkApps }, stacks, starter }: Generated): string[] {
  return [
    ...[...found, ...foundHosts(starter)].map(({ name, evidence }) => `${name}: ${listOf(evidence)}`),
    ...migrations.map(({ tool, folder }) => `${tool.name}: ${folder.shown(tool.evidence)}`),
    ...cdkApps.map(({ evidence }) => `AWS CDK: ${evidence}`),
    ...(apps.length > 1 ? [`Apps: ${apps.map(({ path }) => path).join(', ')}`] : []),
    ...stackRows(stacks),
  ];
}

const environmentsOf = ({ lines }: StackLines): string[] => inReleaseOrder(lines.flatMap((line) => line.environments));

/** A row for each stack, or for each environment if there are many. */
function stackRows(stacks: StackLines): string[] {
  if (stacks.lines.length <= 30)
    return stacks.lines.map(
      ({ id, adapter, params, environments }) =>
        `${id}: ${params['tool'] ?? adapter} in ${params['path'] ?? params['chart']} (${environments})`,
    );
  return environmentsOf(stacks).map((name) => {
    const ids = stacks.lines.filter(({ environments }) => environments.includes(name)).map(({ id }) => id);
    return `${count(ids.length, 'stack')} in ${name}: ${listOf(ids)}`;
  });
}

const otherRows = ({ detected: { unsupported, recipes }, starter }: Generated, reader: Reader): string[] => [
  ...unsupported.map(({ name, evidence, pointer }) => `${name}: ${listOf(evidence)}. ${pointer}`),
  ...recipes.map(({ id, name, evidence }) =>
    say(reader, `${name}: ${listOf(evidence)}.`, { verb: 'recipe', name: id, when: 'For lines to add' }),
  ),
  ...(starter.examples.length > 0 ? [`No provider detected. Using ${examplesText(starter.examples)}.`] : []),
];

function nextStep({ detected, stacks, starter, policy, hasProduction }: Generated, reader: Reader): string {
  const commit = `commit ${policyPath} to the default branch`;
  const [first] = [...environmentsOf(stacks), ...detected.cdkApps.flatMap(({ line }) => line.environments)];
  if (first !== undefined)
    return say(reader, { verb: 'plan', scope: { environment: first }, when: 'Next', first: commit });
  if (idsInText(starter.text).length === 0)
    return say(reader, { verb: 'validate', when: 'Next', first: 'add the lines that you need' });
  return say(
    reader,
    { verb: 'validate', when: 'Next', first: starter.todo.length > 0 ? 'fill in the placeholders' : undefined },
    { verb: 'simulate', to: 'try the plan against simulated providers' },
    policy && `Before a real run, ${commit}.`,
    hasProduction ? undefined : 'The plan creates previews and leaves production alone.',
  );
}

function createdText(generated: Generated, dryRun: boolean, reader: Reader, screen: Screen): string {
  const { paint, columns } = screen;
  const { warnings, starter, edits, offer } = generated;
  const paragraph = (rows: readonly string[]): string => wrapLines(rows.join('\n'), columns);
  const open = (row: string): string => `${paint('open', '?')} ${plain(row, row.length)}`;
  const parts = [
    paragraph([
      ...foundRows(generated).map((row) => `${paint('done', '=')} ${plain(row, row.length)}`),
      ...otherRows(generated, reader).map(open),
    ]),
    // Do not wrap a file's content.
    ...newFiles(generated).map(([name, text]) =>
      dryRun ? `Would create ${name}:\n\n${text}` : paragraph([`${paint('done', '+')} Created ${name}.`]),
    ),
    ...editRows(edits, dryRun, screen),
    paragraph([
      ...(dryRun ? ['Nothing was written. The steps below apply once these files exist.'] : []),
      ...warnings.map(({ message }) => open(message)),
      ...starter.todo.map(({ path, placeholder, hint }) => open(`Fill in ${path} (${placeholder}). ${hint}`)),
      ...(starter.buildAdvice ? [open(starter.buildAdvice)] : []),
      nextStep(generated, reader),
      ...(offer ? [offer] : []),
    ]),
  ];
  return `${parts.filter((part) => part !== '').join('\n')}\n`;
}

/** Creates all of the files or none, so that `init` can be repeated. */
function createAll(cwd: string, files: readonly NewFile[]): void {
  for (const [index, [name, text]] of files.entries()) {
    try {
      createFile(resolve(cwd, name), text);
    } catch (error) {
      for (const [created] of files.slice(0, index)) rmSync(resolve(cwd, created));
      throw writeError(name, error);
    }
  }
}

/** Returns the `.gitignore` entry to add for the state folder, or undefined if it is already listed or outside the project. */
export function missingIgnore(cwd: string, stateDir: string): string | undefined {
  const name = stateDir.replace(/^\.\//, '').replace(/\/+$/, '');
  if (isAbsolute(name) || name.startsWith('..') || name === '') return undefined;
  const text = readGitignore(cwd);
  // Git cannot read UTF-16, and a line in UTF-8 would corrupt the file. The state folder also ignores itself.
  if (text.includes('\0')) return undefined;
  const entries = text.split(/\r?\n/).map((line) => line.trim().replace(/^\//, '').replace(/\/$/, ''));
  return entries.includes(name) ? undefined : `${name}/`;
}

export function addIgnore(cwd: string, line: string): void {
  const text = readGitignore(cwd);
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  writing('.gitignore', () =>
    appendToFile(join(cwd, '.gitignore'), `${text === '' || text.endsWith('\n') ? '' : newline}${line}${newline}`),
  );
}

function readGitignore(cwd: string): string {
  try {
    return readFileUpTo(join(cwd, '.gitignore'), maxBytes.projectFile).toString('utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    const message = `.gitignore cannot be read: ${(error as NodeJS.ErrnoException).code}.`;
    const hint = 'Make it a readable file, then run the command again.';
    throw new LockkeeperError({ code: 'USAGE', message, hint }, { cause: error });
  }
}

const schemaName = 'release.plan.schema.json';

interface SchemaLink {
  /** The comment that points yaml-language-server at the schema, relative to the plan file. */
  readonly modeline: string;
  /** The schema file, relative to the project folder. */
  readonly path: string;
  /** The file's content, if it has to be created. */
  readonly copy?: string;
}

/** Chooses a schema that every clone will have: that of the project's own Lockkeeper dependency, or else a copy in the repository. */
function linkSchema(cwd: string, plan: string): SchemaLink {
  const planFolder = dirname(resolve(cwd, plan));
  const folders = foldersUpToRoot(planFolder);
  // Workspaces may hoist the package above the folder that declares it. One that nobody declares, as after `npm link`, is on this machine only.
  const packages = folders.some(dependsOnLockkeeper)
    ? folders.map((folder) => join(folder, 'node_modules', 'lockkeeper', 'docs'))
    : [];
  const existing = [...packages, ...folders].map((folder) => join(folder, schemaName)).find(existsSync);
  const from = (folder: string): string =>
    relative(folder, existing ?? join(planFolder, schemaName)).replaceAll('\\', '/');
  const modeline = `# yaml-language-server: $schema=${from(planFolder).replace(/^(?!\.)/, './')}`;
  return { modeline, path: from(cwd), ...(existing === undefined && { copy: schemaText(planJsonSchema(registry)) }) };
}

export const schemaText = (schema: object): string => `${JSON.stringify(schema, null, 2)}\n`;

function dependsOnLockkeeper(folder: string): boolean {
  try {
    const { dependencies, devDependencies } = JSON.parse(scanProject(folder).read('package.json') ?? '');
    return 'lockkeeper' in { ...dependencies, ...devDependencies };
  } catch {
    return false;
  }
}
