import type { Effect } from '../approvals/effect.ts';
import type { Tenure } from '../lease/lease.ts';
import { type Head, saveHead } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import type { Policy } from '../policy/types.ts';
import { closeEarly } from '../run/close-early.ts';
import type { Run } from '../run/items.ts';
import { judgeLedger } from '../run/judge-stored.ts';
import { loadOrEnd, protectedBy } from '../run/load-plan.ts';
import { planGated } from '../run/prepare-gated.ts';
import { prepareLines } from '../run/prepare-lines.ts';
import { planRemoval, removeApproved, takenBy } from '../run/prepare-removal.ts';
import { removalGate } from '../run/removal-gate.ts';
import { isRemoval } from '../run/report.ts';
import { runScope } from '../run/run-scope.ts';
import { supersedeOlderRuns, supersedeOpenRuns } from '../run/supersede.ts';
import type { ControlWorld } from '../run/world.ts';
import { loadTicked, tickedByLine } from '../ticks/load-ticked.ts';

/** The parts of the approval check that differ between an apply and a removal. */
export interface Going {
  readonly policy: Policy;
  /** The protected environments that the run writes to. */
  readonly protects: readonly string[];
  /** Hash of the plan file, which must match the approved plan. Removals have none. */
  readonly hash?: string;
  /** Plans every line again for a recheck. */
  plan(run: Run, protects: readonly string[]): Promise<void>;
  /** Supersedes older runs and updates the tombstone before the first write. */
  takeScope(held: { readonly tenure: Tenure; readonly head: Head; readonly decided: boolean }): Promise<void>;
  /** Stores the approved effects on the lines. Returns false if the step ran out of time; the next step continues. */
  prepare(run: Run, tenure: Tenure, approved: ReadonlyMap<string, readonly Effect[]>): Promise<boolean>;
}

/** Ends the run and returns undefined if its plan or policy cannot be read. */
export const goingOf = (world: ControlWorld, run: Run): Promise<Going | undefined> => (isRemoval(run.kind) ? removing : applying)(world, run);

async function applying(world: ControlWorld, run: Run): Promise<Going | undefined> {
  const ticked = run.options.ticked ? await loadTicked(world, run) : undefined;
  const loaded = run.options.ticked ? ticked?.loaded : await loadOrEnd(world, run);
  if (!loaded) return undefined;
  return {
    policy: loaded.policy,
    protects: protectedBy(world, run, loaded),
    hash: loaded.hash,
    plan: (again, protects) => planGated(world, again, loaded, protects, ticked && tickedByLine(ticked.effects)),
    async takeScope({ tenure, head, decided }) {
      // A manual run with no changes supersedes nothing. An event-driven run always defines the scope's desired state.
      if (decided || run.intent === 'follow') await supersedeOlderRuns(world, run);
      if (head.tombstone) await saveHead(world, runScope(run), tenure, head, {}, ['tombstone']);
    },
    prepare(saved, tenure, approved) {
      const warnings = [...loaded.warnings, ...(saved.warnings ?? []).filter(({ code }) => code === 'DRIFT_GONE')];
      return prepareLines(world, saved, loaded, { kind: 'apply', warnings, gated: true, approved }, tenure);
    },
  };
}

/** A removal uses only the ledger, read and validated under the lease. A destroy writes its tombstone before its first delete (P5). */
async function removing(world: ControlWorld, run: Run): Promise<Going | undefined> {
  await judgeLedger(world, run);
  const ledger = await readLedger(world.table, runScope(run));
  const gate = await removalGate(world, run, takenBy(run, ledger));
  if (gate.is !== 'asked') {
    // Approvals cannot be validated without the policy, and a run that requested approval may not continue without one.
    await closeEarly(world, run, 'failed', 'The policy file cannot be read.', gate.is === 'refused' ? gate.problem : undefined);
    return undefined;
  }
  return {
    policy: gate.policy,
    protects: gate.protects,
    plan: (again, protects) => planRemoval(world, again, ledger, { ...gate, protects }),
    async takeScope({ tenure, head }) {
      if (run.kind !== 'destroy') return;
      await supersedeOpenRuns(world, run, head.openRuns);
      await saveHead(world, runScope(run), tenure, head, { tombstone: { run: run.id, at: new Date(world.clock.now()).toISOString() } });
    },
    prepare: (saved, tenure, approved) => removeApproved(world, saved, ledger, tenure, approved),
  };
}
