import { checkScopeHistory, type OutdatedVerdict } from '../../lifecycle/start/check-commit.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { isNewer } from '../../store/runs/open-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';

/** What has overtaken a run that waits for checks. It holds no lease meanwhile, so other runs pass it. */
export async function findOutdated(ports: Ports, run: Run): Promise<OutdatedVerdict | undefined> {
  const head = await readHead(ports.table, runScope(run));
  const destroy = head?.tombstone && (await readIntactRun(ports.table, head.tombstone.run));
  if (destroy && isNewer(destroy, run))
    return { is: 'superseded', why: `Run ${destroy.id.slice(0, 12)} has destroyed this scope since this run started.` };
  // Every step of a release has read its branch or pull request already.
  if (followsBranch(run)) return undefined;
  return (await checkScopeHistory(ports, run, head)) ?? (checkWaitOf(run) && checkPullRequest(ports, run));
}

/** A CI job that went on waiting would keep the pull request's next job, which may be its removal, in the queue. */
async function checkPullRequest(
  { codeHost }: Ports,
  { repository, pullRequest, commit }: Run,
): Promise<OutdatedVerdict | undefined> {
  const pull = pullRequest === undefined ? undefined : await codeHost.pullRequest(repository, pullRequest);
  if (!pull || (pull.open && pull.head.sha === commit)) return undefined;
  const moved = `Commit ${pull.head.sha.slice(0, 7)} is the head of pull request #${pullRequest} now.`;
  return { is: 'superseded', why: pull.open ? moved : 'The pull request is closed.' };
}
