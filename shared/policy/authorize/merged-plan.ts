/** Only merged plans get the private hosts of a protected environment. */

import { combinedError } from '../../errors/details.ts';
import { decodeText } from '../../input/decode.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { stepScope } from '../../model/run/advice/run-steps.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import { mainScope } from '../../plan/scope.ts';
import type { FileContent } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { quoted } from '../../text/quoted.ts';
import { isProtected } from '../policy.ts';
import { privateHostCalled, privateHostDeferral, privateHostDenials, type Withheld } from './private-hosts.ts';

type PlanPorts = Pick<Ports, 'codeHost' | 'objects' | 'simulated'>;

interface PlanUnderPolicy {
  readonly policy: Policy;
  readonly lines: readonly ActiveLine[];
}

/** Undefined if the run gets its environment's private hosts. */
export async function withheldHosts(ports: PlanPorts, policy: Policy, run: Run): Promise<Withheld | undefined> {
  if (!isProtected(policy, run.environment)) return undefined;
  const { defaultBranch } = run.repository;
  const { isUnmerged, appliesReleased, intent } = traitsOf(run);
  const isFromLedger = intent === 'destroy' || intent === 'prune' || intent === 'recover';
  const rule = `is only for merged plans, because ${quoted(run.environment)} is protected`;
  const advice = [`Merge and push the change, then run the command on an up-to-date ${defaultBranch}.`];
  // mutation-point: private-hosts.default-scope
  if (isUnmerged || run.scope !== mainScope)
    return {
      why: `${rule}, and this run is not on ${defaultBranch}`,
      advice: isFromLedger
        ? [{ verb: 'forget', scope: stepScope(run), first: 'remove the resource at the server' }]
        : advice,
    };
  // The ledger and earlier releases have only what the default branch's scope has applied.
  // mutation-point: private-hosts.merged-file
  if (isFromLedger || appliesReleased || (await isMerged(ports, run))) return undefined;
  return { why: `${rule}, and this version of ${run.plan.path} is not on ${defaultBranch}`, advice };
}

/** A local run reads the plan file on disk, and flags can name any branch and commit, so the file's text decides. */
async function isMerged({ codeHost, objects }: PlanPorts, { repository, plan, commit }: Run): Promise<boolean> {
  const textAt = async (sha: string): Promise<string | undefined> =>
    textOf(await planFileAt(codeHost, repository, plan.path, sha));
  const tip = await codeHost.defaultTip(repository);
  if (tip === undefined || /^(\.\.)?\//.test(plan.path)) return false;
  const used = plan.object === undefined ? await textAt(commit) : textOf((await objects.get(plan.object))?.body);
  if (used === undefined) return false;
  if (used === (await textAt(tip))) return true;
  return (await codeHost.ancestry(repository, commit, tip)) === 'behind' && used === (await textAt(commit));
}

/** Git may change the line endings in a checkout. */
const textOf = (file: FileContent | string): string | undefined =>
  file === undefined ? undefined : decodeText(Buffer.from(file))?.replaceAll('\r\n', '\n');

/**
 * Stops a run before it reads a secret or applies its other lines. A plan from a branch goes on, and defers such lines.
 * @throws LockkeeperError POLICY_DENIED
 */
export async function assertHostsGranted(
  ports: PlanPorts,
  run: Run,
  { policy, lines }: PlanUnderPolicy,
): Promise<void> {
  if (ports.simulated || traitsOf(run).isUnmerged) return;
  if (!lines.some((line) => privateHostCalled(policy, run.environment, line))) return;
  const withheld = await withheldHosts(ports, policy, run);
  if (withheld) throw combinedError(privateHostDenials(policy, run.environment, lines, withheld));
}

/** The lines that a plan from a branch or pull request skips, with the reason. */
export function deferredForHosts(
  { simulated }: Pick<Ports, 'simulated'>,
  run: Run,
  { policy, lines }: PlanUnderPolicy,
): ReadonlyMap<string, string> {
  if (simulated || !traitsOf(run).isUnmerged || !isProtected(policy, run.environment)) return new Map();
  const calling = lines.filter((line) => privateHostCalled(policy, run.environment, line));
  return new Map(calling.map(({ id }) => [id, privateHostDeferral]));
}
