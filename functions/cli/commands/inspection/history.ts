import type { Policy } from '../../../../shared/model/config/policy.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import type { CommitSources } from '../../../queries/commit-sources.ts';
import { selectEnvironments } from '../../../queries/environments.ts';
import { historyText, historyTitle, missingCommitNotes } from '../../../queries/history-text.ts';
import { readHistories } from '../../../queries/release-history.ts';
import type { CommandResult } from '../../../queries/result.ts';
import type { View } from '../../../queries/view.ts';
import { hiddenNotes } from '../../queries/hidden-environments.ts';

/** `status --history`. @throws LockkeeperError USAGE if the plan or `--env` selects nothing. */
export async function history(
  view: View,
  policy: Policy,
  { plan, limit }: { readonly plan?: string | undefined; readonly limit?: number | undefined } = {},
  sources: CommitSources = {},
): Promise<CommandResult> {
  const { id: repository, defaultBranch: branch } = view.repository;
  const { all, environments, hidden } = await selectEnvironments(view, policy, plan);
  const histories = await readHistories(view, environments, sources, limit);
  const notes = [...missingCommitNotes(histories), ...hiddenNotes(hidden)];
  return {
    exit: 0,
    document: { repository, branch, environments: histories, ...(hidden.length > 0 && { hidden }) },
    text: (screen) =>
      [
        ...histories.map((one) => historyText(historyTitle(one, all), one, screen)),
        ...notes.map((note) => wrapLines(`${note}\n`, screen.columns)),
      ].join('\n') || `${branch} is not released to any environment.\n`,
  };
}
