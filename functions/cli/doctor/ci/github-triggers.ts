/** Whether the workflow's events still fit the repository, after an edit or a renamed default branch. */

import { parse } from 'yaml';
import { z } from 'zod';
import type { Step } from '../../../../shared/errors/advice.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { type Finding, failure, warning } from '../report.ts';

const names = z.union([z.string().transform((name) => [name]), z.array(z.string())]);
const filters = z.object({ types: names.optional(), branches: names.optional() }).catch({});
const events = z.union([
  names.transform((list) => Object.fromEntries(list.map((name) => [name, filters.parse({})]))),
  z.record(z.string(), filters),
]);
const workflow = z.object({ on: events });

const check = 'GitHub triggers';
/** What `pull_request` means without `types`. */
const defaultTypes = ['opened', 'synchronize', 'reopened'];

interface Expected {
  readonly defaultBranch: string;
  readonly hasReleases: boolean;
  /** Empty without previews. */
  readonly pullRequestTypes: readonly string[];
}

/** A missing event only warns, because a team may start those jobs another way. */
export function triggerFindings(text: string, { defaultBranch, hasReleases, pullRequestTypes }: Expected): Finding[] {
  const on = workflow.safeParse(orUndefined(() => parse(text, { logLevel: 'error' }))).data?.on ?? {};
  const types = on['pull_request'] ? (on['pull_request'].types ?? defaultTypes) : [];
  const missingTypes = pullRequestTypes.filter((type) => !types.includes(type));
  const missing = [
    ...(missingTypes.length > 0 ? [`pull_request (${missingTypes.join(', ')})`] : []),
    ...[...(hasReleases ? ['push'] : []), 'schedule', 'workflow_dispatch'].filter((event) => !on[event]),
  ];
  const remedy: Step = {
    verb: 'init',
    flags: { ci: 'github', 'dry-run': true },
    when: 'Unless you want that',
    how: 'and copy its `on`',
  };
  return [
    ...(hasReleases ? checkBranches(on['push']?.branches, defaultBranch) : []),
    ...(missing.length > 0 ? [warning(check, `the workflow does not start on ${missing.join(', ')}`, remedy)] : []),
  ];
}

/** Any entry with a wildcard is assumed to match the default branch. */
function checkBranches(branches: readonly string[] | undefined, defaultBranch: string): Finding[] {
  if (!branches || branches.some((name) => name === defaultBranch || /[*?+[\\]/.test(name))) return [];
  const says = `a merge into ${defaultBranch} starts no job, because \`on.push.branches\` names ${branches.join(', ')}`;
  const first = 'run `git fetch` and `git remote set-head origin --auto`';
  return [failure(check, says, { verb: 'init', flags: { ci: 'github' }, first }, 'Or edit that list.')];
}
