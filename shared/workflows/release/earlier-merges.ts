import { readReleasedCommit } from '../../approvals/gate/is-released.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { EarlierMerges } from '../../model/run/earlier-merges.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { concernsPlan } from '../../policy/previews.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';

/**
 * Whether a plan of unmerged code also has commits of the default branch that are not released. Undefined if that is not known.
 * @param hasTip the plan's files include the default branch's tip. Otherwise they have what the run's commit has of it.
 */
export async function findEarlierMerges(
  ports: Pick<Ports, 'codeHost' | 'table' | 'keyless'>,
  run: Run,
  policy: Policy,
  hasTip: boolean,
): Promise<EarlierMerges | undefined> {
  const { codeHost } = ports;
  const { repository } = run;
  const tip = await codeHost.defaultTip(repository);
  const base = tip === undefined || hasTip ? tip : await codeHost.mergeBase(repository, run.commit, tip);
  if (base === undefined) return undefined;
  const branch = repository.defaultBranch;
  const released = await readReleasedCommit(ports, repository, runAddress(run));
  if (released === undefined) {
    const isUntouched = (await readLedger(ports.table, runScope(run))).length === 0;
    return isUntouched && (await codeHost.file(repository, run.plan.path, base)) ? { branch } : undefined;
  }
  if (released === base || (await codeHost.ancestry(repository, base, released)) !== 'ahead') return undefined;
  const plan = policy.plans.find(({ name }) => name === run.plan.name);
  if (plan?.paths && !concernsPlan(plan, await codeHost.changedFiles?.(repository, base, released))) return undefined;
  return { branch, released, ...definedFields({ isUnconfirmed: ports.keyless }) };
}
