/** The generated workflow in the working tree, compared with the one that `init` would write today. Asks no host. */

import { parse } from 'yaml';
import { orUndefined } from '../../../shared/errors/error.ts';
import { fileAt } from '../checkout/git/git.ts';
import { githubPath, gitlabPath } from '../ci/workflow-names.ts';
import { workflowText } from '../github-settings/workflow-needs.ts';
import { type Edition, editionOf, sourceIfUnedited, withChecksum } from '../init/ci/checksum.ts';
import { github } from '../init/ci/github.ts';
import { gitlab } from '../init/ci/gitlab.ts';
import { usesInputs } from '../init/ci/gitlab-fields.ts';
import { includeIn, mainPath } from '../init/ci/gitlab-include.ts';
import { pipelineOf } from '../init/ci/pipeline.ts';
import { projectHostOf, readProject } from '../init/ci/project.ts';
import type { WorkflowFile } from './workflow-file.ts';

export interface Workflow extends Edition, WorkflowFile {
  readonly path: string;
  /** What `init` would write today. */
  readonly fresh: string;
  /** The ids of the jobs that only a new file has. */
  readonly missingJobs: readonly string[];
}

const paths = [
  ['github', githubPath],
  ['gitlab', gitlabPath],
] as const;

export async function readWorkflow(cwd: string): Promise<Workflow | undefined> {
  const found = paths.find(([, path]) => workflowText(cwd, path) !== '');
  if (!found) return undefined;
  const [host, path] = found;
  const text = workflowText(cwd, path).replaceAll('\r\n', '\n');
  const source = sourceIfUnedited(text);
  // Other checks report a plan or policy from which no workflow can be made.
  const fresh = await generate(cwd, host, text, source ?? '').catch(() => text);
  const jobs = jobsOf(text);
  return {
    ...{ host, path, text, fresh },
    ...editionOf(text),
    isEdited: source === undefined,
    isCurrent: text === fresh,
    missingJobs: jobsOf(fresh).filter((id) => !jobs.includes(id)),
  };
}

/** The workflow at each of these commits that has it. */
export async function editionsAt(cwd: string, { path }: Workflow, commits: readonly string[]): Promise<Edition[]> {
  const files = await Promise.all(commits.map((commit) => fileAt(cwd, commit, path)));
  return files.flatMap((file) => (file ? editionOf(file.toString()) : []));
}

async function generate(cwd: string, name: Workflow['host'], current: string, source: string): Promise<string> {
  const hasInputs = usesInputs(await projectHostOf(cwd), current);
  const host = name === 'github' ? github : gitlab(includeIn(workflowText(cwd, mainPath)).stage, hasInputs);
  return withChecksum(host.text(pipelineOf(await readProject(cwd, undefined, {})), source));
}

/** GitLab's jobs are the file's top-level keys. */
function jobsOf(text: string): string[] {
  const file: { jobs?: object } = orUndefined(() => parse(text, { logLevel: 'error' })) ?? {};
  return Object.keys(file.jobs ?? file);
}
