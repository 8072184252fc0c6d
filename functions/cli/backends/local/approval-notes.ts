import { relative, resolve } from 'node:path';
import { detailsOf } from '../../../../shared/errors/details.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import type { PendingApproval } from '../../../../shared/store/approvals/find-request.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import type { Store } from '../../../queries/reader.ts';
import { committedFile } from '../../checkout/git/local-git.ts';
import type { PlanFile } from '../../checkout/project/plan-file.ts';
import type { Release } from '../../checkout/release.ts';

/**
 * Warns the approver if the plan came from an uncommitted file, or from a branch with its own ledger. A production
 * apply without changes needs no approval but still takes resources into that ledger, so it gets the second warning.
 */
export async function planSourceNotes(
  report: RunReport,
  { repository, branch, scope, sha }: Release,
  file: PlanFile | undefined,
  cwd: string,
): Promise<string[]> {
  const isOtherBranch = scope.startsWith('branch-') && branch !== repository.defaultBranch;
  const otherBranch = `You are on branch ${plain(branch)}. Scope ${plain(scope)} of ${plain(report.environment)} has its own ledger, separate from that of ${repository.defaultBranch}.`;
  const branchNotes = isOtherBranch ? [otherBranch] : [];
  if (report.status !== 'awaiting')
    return report.kind === 'apply' && report.environment === 'production' && report.managed > 0 ? branchNotes : [];
  const committed = file && (await committedFile(cwd, sha, relative(cwd, resolve(cwd, file.path))));
  const isUncommitted = file !== undefined && committed !== file.bytes.toString('utf8').trim();
  const uncommitted = `${plain(file?.path ?? '')} differs from commit ${sha.slice(0, 7)}. This plan uses the file in your working tree.`;
  return [...(isUncommitted ? [uncommitted] : []), ...branchNotes];
}

/** Describes the approval requests that run `by` superseded. `open` lists those that were pending before it started. */
export async function supersededNotes(
  { table }: Pick<Store, 'table'>,
  by: string,
  open: readonly PendingApproval[],
): Promise<string[]> {
  const runs = await Promise.all(open.map(({ run }) => readRun(table, run.id)));
  return runs.flatMap((run, at) => {
    const why = run?.progress.problem ?? run?.progress.stopping?.problem;
    const isSuperseded = run?.outcome === 'superseded' || run?.progress.stopping?.cause === 'superseded';
    if (!run || !isSuperseded || detailsOf(why, 'SUPERSEDED').by !== by) return [];
    return [
      `This run supersedes run ${run.id.slice(0, 12)}, which was waiting for approval of plan ${open[at]?.digest.slice(0, 12)}.`,
    ];
  });
}
