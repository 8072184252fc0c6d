/** A deployment keeps the values it was built with, so a restore is followed by a redeploy. */
import { canonicalJson } from '../../json/canonical-json.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { appliesPlan } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { redeployLine } from '../redeploy/redeploy-job.ts';
import type { RunSecrets } from '../values/run-secrets.ts';
import type { EntryFilter } from './selection.ts';

export const hasRestored = (run: Run, { undoOutcome }: LedgerLine): boolean =>
  undoOutcome?.run === run.id && undoOutcome.restored !== undefined;

/** Adds one redeploy job for each group that has values to restore, or had in an earlier round. They run after all `lines`. */
export function withRestoreRedeploys(
  run: Run,
  lines: readonly PhaseLine[],
  ledger: readonly LedgerLine[],
  restores: EntryFilter,
): PhaseLine[] {
  const due = ledger.flatMap((line) =>
    line.entries.flatMap((entry) => {
      const group = restores(entry) ? entry.previous?.redeploy : hasRestored(run, line) ? entry.redeployDue : undefined;
      return group === undefined ? [] : [{ line: line.line, group, entry }];
    }),
  );
  const jobs = new Map<string, LineSpec>();
  for (const { line, group, entry } of due) {
    const { adapter, op, provider, account } = entry;
    const key = canonicalJson([adapter, op, account, group]);
    const job: LineSpec = jobs.get(key) ?? {
      kind: 'inline',
      id: `redeploy:restore-${jobs.size + 1}`,
      order: ledger.length + jobs.size,
      adapter,
      op,
      provider,
      account,
      params: {},
      needs: [],
      dependants: [],
    };
    jobs.set(key, {
      ...job,
      redeploy: { group, lines: [...new Set([...(job.redeploy?.lines ?? []), line])], afterRestore: true },
    });
  }
  const after = lines.map(({ spec }) => spec.id);
  return [...lines, ...[...jobs.values()].map((spec) => ({ spec, after }))];
}

const finished: ReadonlySet<string | undefined> = new Set(['rolled_back', 'destroyed']);

/** Redeploys a group once its values are restored. A group that is only partly restored is not built; its redeploy stays due. */
export async function redeployRestored(
  ports: WorkerPorts,
  run: Run,
  line: RunLine,
  secrets: RunSecrets,
): Promise<JobOutcome> {
  const ids = line.spec.redeploy?.lines ?? [];
  const scope = runScope(run);
  const nothing = { status: 'unchanged', changes: [], outputs: {} } as const;
  if (!(await readLedger(ports.table, scope)).some((one) => ids.includes(one.line) && hasRestored(run, one)))
    return { result: nothing };
  const lines = (await readLinesOfRound(ports.table, run)).filter(
    ({ spec, phase }) => phase === run.phase && ids.includes(spec.id),
  );
  if (!lines.every(({ result }) => finished.has(result?.status)))
    return { result: { ...nothing, notes: { redeploy: 'due: the next run deploys it' } } };
  // Rebuilding the commit of an older run would revert the code too.
  const head = appliesPlan(run.kind) ? undefined : await readHead(ports.table, scope);
  const latest = liveCommitsOf(head)?.commit ?? head?.history.at(-1)?.sha;
  const { stopping: _failure, ...progress } = run.progress;
  return redeployLine(ports, { ...run, progress, commit: latest ?? run.commit }, line, secrets);
}
