import { definedFields } from '../../json/defined-fields.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { loadPlanOrEndRun, protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import { ledgerDigest, stopCandidate } from '../../lifecycle/promotion/candidate.ts';
import { takeLease, withLeaseTtl } from '../../lifecycle/start/take-lease.ts';
import { isHeld } from '../../model/promotion/promotion.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { waitingFor } from '../../policy/promotion.ts';
import { publishStart } from '../../reporting/publish/publish.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { updateStage } from '../../store/promotion/stage.ts';
import { saveRunOrRetry, setRunKind } from '../../store/runs/run-store.ts';

/**
 * Repeats a candidate's `verify` lines, and only reads the lines that they depend on. It needs no approval and
 * ignores freezes: the candidate's apply has run the same lines at the same commit (P14).
 * @param apply the id of that apply.
 */
export async function prepareVerification(ports: Ports, initial: Run, apply: string): Promise<void> {
  const loaded = await loadPlanOrEndRun(ports, initial);
  if (!loaded) return;
  const leased = withLeaseTtl(initial, loaded.policy);
  const held = await takeLease(ports, leased);
  if (!held) return;
  const ledger = await readLedger(ports.table, runScope(initial));
  const { candidate } = await updateStage(ports, initial, (stage) => {
    const { candidate: now } = stage;
    // If this worker stalled after reading the ledger, the candidate may be a newer release. Do not stop that one.
    const isChanged = now?.run === apply && isHeld(now) && now.ledger !== ledgerDigest(ledger, now);
    return isChanged ? stopCandidate(stage, now, { cause: 'changed' }) : undefined;
  });
  // mutation-point: promotion.verify-candidate
  if (candidate?.run !== apply || candidate.ledger !== ledgerDigest(ledger, candidate)) {
    const why = `${initial.environment} has changed since commit ${initial.commit.slice(0, 7)} was applied to it.`;
    return closeEarly(ports, initial, 'superseded', why);
  }
  const { soakMs, verify, lines } = candidate;
  const soak = { soakMs, verify, lines, ...waitingFor(loaded.policy, initial.plan.name, initial.environment) };
  const settings = {
    promotion: { soak, verifies: apply },
    ...definedFields({ leaseTtlMs: leased.settings.leaseTtlMs }),
  };
  const run = await saveRunOrRetry(ports, await setRunKind(ports, initial, 'apply', held.tookOver), { settings });
  await publishStart(ports, run);
  const isProtected = protectedEnvironments(ports, run, loaded).length > 0;
  await prepareLines(
    isProtected ? withCommittedFiles(ports) : ports,
    run,
    loaded,
    { kind: 'apply', warnings: [] },
    held.lease,
  );
}

/** Nobody is asked, so the working tree of a local run must not be used. */
const withCommittedFiles = ({ codeHost, ...ports }: Ports): Ports => ({
  ...ports,
  codeHost: { ...codeHost, archive: (repository, commit) => codeHost.archive(repository, commit, 'committed') },
});
