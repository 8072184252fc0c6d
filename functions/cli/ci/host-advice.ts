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
  const form = needsForm && (await adviceFor(report?.environment ?? input.env ?? 'preview', context));
  const hostAdvice = [...(form ? [form] : []), ...alternativesFor(advised)].join(' ');
  return hostAdvice ? { ...result, hostAdvice } : result;
}

async function adviceFor(
  environment: string,
  { cwd, environment: variables }: JobContext,
): Promise<string | undefined> {
  const hasJob = async (commit: string, path: string, id: string): Promise<boolean> =>
    String((await fileAt(cwd, commit, path)) ?? '')
      .split('\n')
      .some((row) => row.replace(/\s#.*|[\s"']/g, '') === `${id}:`);
  if (variables['GITHUB_ACTIONS'] === 'true') {
    // GitHub shows the form of the default branch.
    const tip = `refs/remotes/origin/${ciFacts(variables).defaultBranch ?? 'main'}`;
    if (!(await hasJob(tip, githubPath, githubJobId('run', environment)))) return undefined;
    return `To run an advised command on GitHub, open Actions → Lockkeeper → Run workflow, paste it, and choose the environment ${environment}.`;
  }
  const id = gitlabJobId('run', environment);
  if (variables['GITLAB_CI'] !== 'true' || !(await hasJob('HEAD', gitlabPath, id))) return undefined;
  return `To run an advised command on GitLab, open the manual job \`${id}\` in the latest pipeline of the merge request or branch, and paste it into the variable \`${commandVariable}\`.`;
}
