/** Tells the reader of a job's log, annotation or comment how to run an advised command without the state's secrets. */

import { named } from '../../../events/command-spelling.ts';
import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { ciFacts } from '../checkout/ci-variables.ts';
import { fileAt } from '../checkout/git.ts';
import type { Context } from '../model/context.ts';
import { dispatchRules } from '../model/dispatch-rules.ts';
import type { Input } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';
import { alternativesFor, withoutRefusedCommands } from './host-alternatives.ts';
import { isSharedJob } from './shared-job.ts';
import { commandVariable, githubJobId, githubPath, gitlabJobId, gitlabPath } from './workflow-names.ts';

type JobContext = Pick<Context, 'cwd' | 'environment'>;

/** The commands in a text that the host can start. */
const advisedCommands = (text: string): string[] => [
  ...new Set(
    withoutRefusedCommands(text)
      .match(/(?<=\blockkeeper )[a-z-]+(\s+[a-z-]+)?/g)
      ?.map((words) => named(words.replace(/\s+/, ' ')).split(' ')[0] ?? '')
      .filter((name) => dispatchRules.has(name)),
  ),
];

/** Where the advised commands run: in `own`, unless one has `--env` or is followed by "in a job of". */
const advisedEnvironments = (text: string, own: string): string[] => [
  ...new Set(
    [...text.matchAll(/\blockkeeper ([^`\n]*)(?:`\s+in\s+a\s+job\s+of\s+([\w.-]*\w))?/g)]
      .filter(([command]) => advisedCommands(command).length > 0)
      .map(([, flags = '', ofJob]) => ofJob ?? /--env[ =]([\w.-]*\w)/.exec(flags)?.[1] ?? own),
  ),
];

export const advisesCommand = (text: string): boolean =>
  [...advisedCommands(text), ...alternativesFor(text)].length > 0;

/** Names the host's form if the workflow has the job for an advised command, and another way for one that the host refuses. */
export async function withHostAdvice(result: CommandResult, input: Input, context: JobContext): Promise<CommandResult> {
  if (!isSharedJob(input, context.environment) || result.pieces || result.document['needsReview']) return result;
  const { problem, report, document, exit } = result;
  const { warnings = [] } = document as { readonly warnings?: readonly Problem[] };
  const hints = [...(problem ? [problem] : []), ...warnings].map(
    ({ code, message, hint = codes[code].hint }) => `${message} ${hint}`,
  );
  const text = result.text({ paint: painter(false), colour: false, width: 100 });
  // Nearly every report offers that listing.
  const advised = [text.replaceAll('lockkeeper plan --unmanaged', ''), ...hints].join('\n');
  const needsForm = advisedCommands(advised).some(
    (name) => exit !== 0 || dispatchRules.get(name)?.subject !== 'record',
  );
  const own = report?.environment ?? input.env ?? 'preview';
  // The error's commands are what the reader has to run first.
  const ofProblem = advisedEnvironments(problem ? (hints[0] ?? '') : '', own);
  const environments = ofProblem.length > 0 ? ofProblem : advisedEnvironments(advised, own);
  const form = needsForm && (await adviceFor(environments.length > 0 ? environments : [own], context));
  const hostAdvice = [...(form ? [form] : []), ...alternativesFor(advised)].join(' ');
  return hostAdvice ? { ...result, hostAdvice } : result;
}

async function adviceFor(
  environments: readonly string[],
  { cwd, environment: variables }: JobContext,
): Promise<string | undefined> {
  async function withJob(commit: string, path: string, idOf: typeof githubJobId): Promise<string[]> {
    const rows = String((await fileAt(cwd, commit, path)) ?? '')
      .split('\n')
      .map((row) => row.replace(/\s#.*|[\s"']/g, ''));
    return environments.filter((name) => rows.includes(`${idOf('run', name)}:`));
  }
  const choice = (names: readonly string[]): string =>
    names.length > 1 ? `that it acts on, ${names.join(' or ')}` : String(names[0]);
  if (variables['GITHUB_ACTIONS'] === 'true') {
    // GitHub shows the form of the default branch.
    const tip = `refs/remotes/origin/${ciFacts(variables).defaultBranch ?? 'main'}`;
    const names = await withJob(tip, githubPath, githubJobId);
    if (names.length === 0) return undefined;
    return `To run an advised command on GitHub, open Actions → Lockkeeper → Run workflow, paste it, and choose the environment ${choice(names)}.`;
  }
  const names = variables['GITLAB_CI'] === 'true' ? await withJob('HEAD', gitlabPath, gitlabJobId) : [];
  if (names.length === 0) return undefined;
  const ids = names.map((name) => `\`${gitlabJobId('run', name)}\``).join(' or ');
  return `To run an advised command on GitLab, open the manual job ${ids} in the latest pipeline of the merge request or branch, and paste it into the variable \`${commandVariable}\`.`;
}
