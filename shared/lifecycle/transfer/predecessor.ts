import type { Run } from '../../model/run/run.ts';
import { runAddress } from '../../model/run/run-scope.ts';
import { scopeName } from '../../plan/scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';

/** Treated as default branches, in case the real default is unknown. */
const longLived: ReadonlySet<string> = new Set(['main', 'master']);

/**
 * The scope that a pull request's branch used before the pull request was opened. Never the default branch's, and none for a fork. The branch
 * is verified with GitHub because a webhook payload can be forged; local runs skip that check.
 */
export async function predecessorOf(ports: Ports, run: Run): Promise<ScopeAddress | undefined> {
  const { pullRequest, branch, repository } = run;
  if (pullRequest === undefined || branch === '' || branch === repository.defaultBranch || longLived.has(branch)) return undefined;
  const address = { ...runAddress(run), scope: scopeName({ pullRequest: undefined, branch, defaultBranch: repository.defaultBranch }) };
  if (!(await readHead(ports.table, scopeKey(address)))) return undefined;
  return (await isHeadBranch(ports, run, pullRequest)) ? address : undefined;
}

async function isHeadBranch(ports: Ports, { repository, branch }: Run, number: number): Promise<boolean> {
  if (!ports.codeHost.surfaces) return true;
  const pull = await ports.codeHost.pullRequest(repository, number);
  return pull?.open === true && !pull.head.fork && pull.head.branch === branch;
}
