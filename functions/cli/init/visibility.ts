import { isPlainMap } from '../../../shared/json/json-value.ts';
import { tryParseObject } from '../../../shared/json/try-parse.ts';
import { runGh } from '../checkout/git/gh.ts';
import { findRemote } from '../checkout/git/remote.ts';
import type { Context } from '../model/context.ts';
import type { Answers } from './answers.ts';
import { readProjectFile } from './repository/project-files.ts';

type Environment = Context['environment'];

/** What a source says about a repository, which need not be the one in this folder. */
type Claim = readonly [fullName: unknown, visibility: unknown];

/** Asks the CI job's variables, and then `gh`. An internal repository counts as public: a whole company reads its logs. */
export async function findVisibility(cwd: string, environment: Environment): Promise<Answers['visibility']> {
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
