/** Completes the flags of `init`. Without a terminal it asks nothing, and leaves open what it cannot find out. */
import { registry } from '../../../shared/adapters/registry.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { isPlainMap, tryParseObject } from '../../../shared/json/json-value.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { runGh } from '../checkout/git/gh.ts';
import { findRemote } from '../checkout/git/remote.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import type { Context } from '../model/context.ts';
import { confirm, type Prompt } from '../output/prompt.ts';
import { hostNames } from './deployments.ts';
import { detect, none } from './detect.ts';
import { migrationDoubt, variableName } from './migration-lines.ts';
import { lacksVariable, type Migration } from './migrations/find.ts';
import { type Answers, settle } from './model/doubts.ts';
import { runsIn } from './production-lines.ts';
import { chooseParts } from './production-parts.ts';
import { readProjectFile } from './repository/project-files.ts';
import { type RepositoryFiles, repositoryFiles } from './repository/repository-files.ts';
import { databaseChoices, suggestedDatabase, suggestedHost } from './sections.ts';
import { stackLines } from './stack-lines.ts';
import { starterPlan } from './starter.ts';
import { previewEnvironments } from './starter-policy.ts';

export interface Asking extends Pick<Context, 'cwd'>, Partial<Pick<Context, 'environment'>> {
  readonly prompt?: Prompt | undefined;
}

const databaseNames = [...databaseChoices.map(({ id }) => id), none];

/** @throws LockkeeperError USAGE, which repeats no value because it could be a connection string. */
export function checkAnswers({ database, appHost, databaseVariable }: Answers): void {
  const given = [
    ['--database', database, databaseNames],
    ['--app-host', appHost, hostNames],
  ] as const;
  for (const [flag, value, names] of given)
    if (value !== undefined && !names.includes(value))
      throw usageError(`${flag} names no supported provider.`, `Use one of: ${names.join(', ')}.`);
  if (databaseVariable !== undefined && !variableName.test(databaseVariable))
    throw usageError(
      '--database-variable is not a name that a plan can set.',
      'Pass a name such as DATABASE_URL, without its value.',
    );
}

/** Before `init` writes a first plan, asks for what the flags and the repository's files leave open. */
export async function askForStarter(flags: Answers, asking: Asking): Promise<Answers> {
  const { cwd, prompt } = asking;
  const files = repositoryFiles(cwd);
  let answers = prompt ? await askAboutFiles(flags, files, { cwd, prompt }) : flags;
  const { plan } = readPlan(starterPlan(detect(files, answers), answers).text, defaultPlanPath, registry);
  if (!plan?.lines.some((line) => line.adapter === 'command' && runsIn(line, 'preview'))) return answers;
  answers = await askVisibility(answers, asking);
  return !prompt || answers.production
    ? answers
    : { ...answers, production: await chooseParts(plan, undefined, prompt) };
}

/** In this order, because each answer decides what the next question is about. */
async function askAboutFiles(
  flags: Answers,
  files: RepositoryFiles,
  asking: Asking & { readonly prompt: Prompt },
): Promise<Answers> {
  const { cwd, prompt } = asking;
  let answers = await settle(flags, (given) => detect(files, given).doubts, prompt);
  answers = await askVariable(answers, detect(files, answers).migrations, asking);
  const detected = detect(files, answers);
  answers = await askDatabase(answers, suggestedDatabase(detected), asking);
  const host = answers.appHost || answers.database === none ? undefined : suggestedHost(detected);
  if (host) answers = { ...answers, appHost: await choose(prompt, "Who hosts the app's previews?", hostNames, host) };
  const previews = previewEnvironments(repositoryRoot(cwd));
  answers = await settle(answers, async (given) => (await stackLines(files, [], previews, given)).doubts, prompt);
  const stacks = await stackLines(files, [], previews, answers);
  return settle(answers, (given) => starterPlan(detected, given, stacks).hostDoubts, prompt);
}

/** One answer serves every tool. */
export const askVariable = (answers: Answers, migrations: readonly Migration[], { prompt }: Asking): Promise<Answers> =>
  settle(answers, () => migrations.filter(lacksVariable).slice(0, 1).map(migrationDoubt), prompt);

export async function askDatabase(
  answers: Answers,
  suggested: string | undefined,
  { prompt }: Asking,
): Promise<Answers> {
  if (!prompt || !suggested || answers.database) return answers;
  return {
    ...answers,
    database: await choose(prompt, "Who creates each preview's database?", databaseNames, suggested),
  };
}

/** Matters only for a new policy file. */
export async function askVisibility(answers: Answers, { cwd, environment = {}, prompt }: Asking): Promise<Answers> {
  if (answers.visibility || readPolicyFile(cwd)) return answers;
  const found = await findVisibility(cwd, environment);
  if (found) return { ...answers, visibility: found };
  if (!prompt) return answers;
  const isPrivate = await confirm(prompt, "Is the repository private? CI then shows a failed migration's output.");
  return { ...answers, visibility: isPrivate ? 'private' : 'public' };
}

async function choose(prompt: Prompt, question: string, names: readonly string[], suggested: string): Promise<string> {
  const ask = async (text: string): Promise<string> =>
    (await prompt(`${text} (${names.join(', ')}) [${suggested}] `)).toLowerCase() || suggested;
  let answer = await ask(question);
  while (!names.includes(answer)) answer = await ask('Type one of these names.');
  return answer;
}

type Environment = Context['environment'];

/** What a source says about a repository, which need not be the one in this folder. */
type Claim = readonly [fullName: unknown, visibility: unknown];

/** Asks the CI job's variables, and then `gh`. An internal repository counts as public: a whole company reads its logs. */
async function findVisibility(cwd: string, environment: Environment): Promise<Answers['visibility']> {
  const remote = await findRemote(cwd).catch(() => undefined);
  if (!remote) return undefined;
  const ending = `/${remote.owner}/${remote.name}`.toLowerCase();
  for (const source of [gitlabJob, githubJob, gh]) {
    const [fullName, visibility] = await source(environment, cwd);
    if (typeof visibility === 'string' && `/${fullName}`.toLowerCase().endsWith(ending))
      return visibility.toLowerCase() === 'private' ? 'private' : 'public';
  }
  return undefined;
}

const gitlabJob = (environment: Environment): Claim => [
  environment['CI_PROJECT_PATH'],
  environment['CI_PROJECT_VISIBILITY'],
];

function githubJob({ GITHUB_EVENT_PATH: path }: Environment): Claim {
  const file = path ? readProjectFile(path) : undefined;
  const repository = file && 'text' in file ? tryParseObject(file.text)?.['repository'] : undefined;
  const { full_name: fullName, visibility } = isPlainMap(repository) ? repository : {};
  return [fullName, visibility];
}

async function gh(environment: Environment, cwd: string): Promise<Claim> {
  const printed = await runGh(['repo', 'view', '--json', 'nameWithOwner,visibility'], {
    cwd,
    environment,
    timeout: 5000,
  });
  const { nameWithOwner, visibility } = tryParseObject(printed ?? '') ?? {};
  return [nameWithOwner, visibility];
}
