import { z } from 'zod';
import { sha256 } from '../../json/sha256.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import type { Run, RunWithRequest } from '../../model/run/run.ts';
import type { RunApproval } from '../../model/run/run-approval.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { policyPath } from '../../policy/policy.ts';
import type { CodeHost } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { saveRun } from './run-store.ts';

/** GitHub data saved at planning time, with the most recently read policy. */
const hostSnapshot = z.strictObject({
  format: z.literal(1),
  /** The text of the plan file (absent for a removal) and of `lockkeeper.yaml`. */
  plan: z.string().optional(),
  policy: z.string().optional(),
  /** Logins of the commit's author and committer. */
  authors: z.array(z.string()),
});
type HostSnapshot = z.infer<typeof hostSnapshot>;

/**
 * Saves what a break-glass approval check needs from GitHub. Local runs need no snapshot. Neither file holds secrets, since plans with literal
 * secrets are rejected earlier.
 */
export async function storeHostSnapshot(
  ports: Pick<Ports, 'objects' | 'mode'>,
  run: Run,
  source: Pick<HostSnapshot, 'plan' | 'policy'>,
  authors: readonly string[],
): Promise<Pick<RunApproval, 'snapshot'>> {
  if (modeOf(ports).readsCheckout || run.plan.object !== undefined) return {};
  const body = JSON.stringify({ format: 1, ...source, authors: [...authors] } satisfies HostSnapshot);
  const object = `runs/${run.id}/seen-${run.round}-${run.progress.step?.attempt ?? 0}.json`;
  await ports.objects.put(object, body, { ifAbsent: true });
  const stored = await ports.objects.get(object);
  return { snapshot: { object, hash: sha256(stored?.body ?? body), policy: policyHash(source.policy) } };
}

/** Updates the snapshot's policy, so an approver who was removed before an outage cannot use break-glass. Returns the updated run. */
export async function updateSnapshotPolicy(
  ports: Pick<Ports, 'objects' | 'table' | 'ids'>,
  run: RunWithRequest,
  read: { readonly text?: string } | undefined,
): Promise<RunWithRequest> {
  if (!run.approval.snapshot || !read || run.approval.snapshot.policy === policyHash(read.text)) return run;
  const before = await readHostSnapshot(ports, run);
  if (!before) return run;
  const { policy: _older, ...rest } = before;
  const body = JSON.stringify({
    ...rest,
    ...(read.text === undefined ? {} : { policy: read.text }),
  } satisfies HostSnapshot);
  const hash = sha256(body);
  const object = `runs/${run.id}/seen-${hash.slice(0, 32)}.json`;
  await ports.objects.put(object, body, { ifAbsent: true });
  const change = { approval: { snapshot: { object, hash, policy: policyHash(read.text) } } };
  return (await saveRun(ports, run, change)) ?? changedRun(run, change);
}

/** The stored copy. Undefined if there is none or its hash does not match. */
export async function readHostSnapshot(
  { objects }: Pick<Ports, 'objects'>,
  { approval }: Run,
): Promise<HostSnapshot | undefined> {
  const stored = approval.snapshot && (await objects.get(approval.snapshot.object));
  return stored && sha256(stored.body) === approval.snapshot.hash
    ? hostSnapshot.parse(JSON.parse(stored.body))
    : undefined;
}

const policyHash = (text: string | undefined): string => (text === undefined ? 'none' : sha256(text));

/**
 * A code host that responds from the snapshot. It knows no roles or teams, so only approvers listed by name and mapped to an AWS principal
 * count. Other calls throw `outageError`. Returns undefined if the snapshot is missing or altered.
 */
export async function snapshotCodeHost(
  ports: Pick<Ports, 'objects'>,
  run: Run,
  outageError: unknown,
): Promise<CodeHost | undefined> {
  const stored = await readHostSnapshot(ports, run);
  if (!stored) return undefined;
  const { plan, policy, authors } = stored;
  const fails = async (): Promise<never> => {
    throw outageError;
  };
  // For a removal, the pull request was closed or the branch deleted when approval was requested.
  const removes = isRemoval(run.kind);
  const files = new Map([
    ...(plan === undefined ? [] : [[`${run.plan.path}@${run.commit}`, plan] as const]),
    ...(policy === undefined ? [] : [[`${policyPath}@${snapshotCommit}`, policy] as const]),
  ]);
  return {
    unverified: true,
    repository: fails,
    file: async (_repository, path, commit) => {
      const text = files.get(`${path}@${commit}`);
      return text === undefined ? undefined : Buffer.from(text);
    },
    archive: fails,
    pullRequest: async (_repository, number) =>
      number === run.pullRequest
        ? { number, open: !removes, head: { sha: run.commit, branch: run.branch, fork: false } }
        : fails(),
    pullRequestsAt: fails,
    mergedPullRequest: fails,
    // The snapshot cannot show policy changes in the pull request, so that warning is suppressed.
    mergeBase: async () => 'as-parted',
    comment: fails,
    branchTip: async (_repository, branch) => (branch !== run.branch ? fails() : removes ? undefined : run.commit),
    // The commit was checked against everything that was applied before its run started.
    isTip: async ({ applied }) => applied.at < run.request.startedAt,
    defaultTip: async () => snapshotCommit,
    ancestry: fails,
    commitChecks: fails,
    permission: async () => 'none',
    isPerson: async () => false,
    inTeam: async () => false,
    authorsOf: async () => authors,
  };
}

/** A placeholder commit for the stored policy. */
const snapshotCommit = 'as-seen';
