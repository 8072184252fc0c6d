/** The result of `merge-preview` as Markdown, for the comment and the job's summary. */

import { everyProblem } from '../../../shared/errors/details.ts';
import { defaultPlanName, defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import type { MergeText } from '../../../shared/render/github/merge-overview.ts';
import {
  type MergeNotice,
  renderMergeNotice,
  renderMergeSection,
} from '../../../shared/render/github/merge-section.ts';
import { code } from '../../../shared/render/text/escape.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import { ciFacts } from '../checkout/git/ci-variables.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { filesUrlOf } from '../output/files-url.ts';

/** What `merge-preview` adds to its JSON. */
export interface MergeDocument {
  /** Why it planned nothing. */
  readonly reason?: 'announced' | 'not-enabled' | 'closed';
  /** The tip of the default branch that it merged into. */
  readonly base?: string;
}

export const notEnabled: MergeNotice = {
  is: 'unplanned',
  how: `To see its plan here, merge \`plan_on_pull_request: ci\` into ${policyPath}.`,
};

/** Names the pull request's head, because nobody else has the merge commit. Masks before rendering. */
export function mergeText(
  result: CommandResult,
  input: Invocation,
  { redactor, environment }: Pick<Context, 'redactor' | 'environment'>,
  longest: number,
): MergeText {
  const { sha: commit = '', defaultBranch = 'main' } = ciFacts(environment);
  const { reason, base }: MergeDocument = result.document;
  if (result.report) {
    const report = { ...redactor.maskJson(result.report), commit };
    const merged = `\n<sub>Planned as merged into ${code(defaultBranch)} at ${code(String(base).slice(0, 7))}.</sub>\n`;
    const shown = { ...report, reader: readerOf(input, report), filesUrl: filesUrlOf(environment, report) };
    const section = renderMergeSection(shown, longest - merged.length);
    return { ...section, text: section.text + merged };
  }
  const plan = input.plan === defaultPlanPath ? defaultPlanName : input.plan;
  const problems = redactor.maskJson(result.problem ? everyProblem(result.problem) : []);
  const notices = {
    announced: { is: 'planning' },
    'not-enabled': notEnabled,
    closed: { is: 'unplanned', how: 'The pull request is closed.' },
    failed: { is: 'job-failed', problems, reader: readerOf(input) },
  } as const;
  return renderMergeNotice({ plan, environment: input.env ?? '', commit }, notices[reason ?? 'failed'], longest);
}
