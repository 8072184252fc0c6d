import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { plannedBranch } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { MergeResult } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { repeatStep } from '../../store/runs/repeat-step.ts';

const longestWaitMs = 120_000;
const pollSeconds = 10;

/**
 * Ports that read a merge preview's files from the merge result. The run keeps the head as its commit, so its check appears on the pull request.
 * Undefined if the step was queued again or the run has ended: planning a head that is behind would appear to revert other people's releases.
 */
export async function atMergeResult(ports: Ports, run: Run): Promise<Ports | undefined> {
  const { codeHost } = ports;
  const result = await codeHost.mergeResult?.(run.repository, run.commit);
  if (result === undefined) return ports;
  if (typeof result !== 'string') {
    const source = (commit: string): string => (commit === run.commit ? result.commit : commit);
    const file: typeof codeHost.file = (repository, path, commit) => codeHost.file(repository, path, source(commit));
    return {
      ...ports,
      codeHost: {
        ...codeHost,
        file,
        archive: (repository, commit, only) => codeHost.archive(repository, source(commit), only),
        treeId: async (repository, commit) => codeHost.treeId?.(repository, source(commit)),
      },
    };
  }
  if (result === 'pending' && ports.clock.now() - Date.parse(run.request.startedAt) < longestWaitMs) {
    await repeatStep(ports, run, pollSeconds);
  } else {
    // Someone is waiting for this plan, and their branch may have no pull request yet. They get a warning instead.
    if (plannedBranch(run) !== undefined) return ports;
    const message = whyNotPlanned(result, run.repository.defaultBranch);
    const hint = 'Each push to an open pull request gets a new merge preview.';
    await closeEarly(ports, run, 'stale', message, { code: 'STALE', message, hint });
  }
  return undefined;
}

const whyNotPlanned = (result: Extract<MergeResult, string>, branch: string): string =>
  ({
    conflict: `This branch is behind ${branch} and conflicts with it, so there is no merge result to plan. Resolve the conflicts and push.`,
    pending: `This branch is behind ${branch}, and GitHub did not compute the merge result in time. Update the branch, or re-run this check.`,
    closed: `This commit is behind ${branch} and is no longer the head of an open pull request.`,
  })[result];
