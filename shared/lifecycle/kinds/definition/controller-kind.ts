/** The contract between the controller and the kinds of line. The worker's is in `engine/kinds`. */

import type { Problem } from '../../../errors/error.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { Policy } from '../../../model/config/policy.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RunSettings } from '../../../model/run/run-settings.ts';
import type { Ports } from '../../../runtime/ports.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import type { LoadedPlan } from '../../plan/load-plan.ts';

export interface PlanContext {
  readonly ports: Ports;
  readonly run: Run;
  readonly loaded: LoadedPlan;
  /** The scope whose resources an apply would take over. */
  readonly predecessor: string | undefined;
  /** The lines are about to be planned for an approval request. */
  readonly mayAsk: boolean;
  /** They are about to be planned for a protected environment, also if nobody will be asked. */
  readonly forecasts: boolean;
}

export interface RemovalContext {
  readonly ports: Ports;
  readonly run: Run;
  /** The ledger lines, with only the entries to remove. */
  readonly selected: readonly LedgerLine[];
  /** Undefined if the policy is invalid, which must not keep previews alive. */
  readPolicy(): Promise<Policy | undefined>;
}

/** What the tool jobs of a removal need. The plan file may be gone, so all of it comes from the ledger and the policy. */
export interface RemovalNeeds {
  /** Addresses of secrets. */
  readonly secrets: readonly string[];
  /** The commits whose files the removal of a line runs. */
  commitsOf(line: LedgerLine): readonly string[];
  /** Commits that its jobs only read. */
  readonly otherCommits?: readonly string[];
  /** The checkouts of earlier runs that the removal of a line runs instead of a commit. */
  keptOf?(line: LedgerLine): readonly Uint8Array[];
  readonly settings?: Pick<RunSettings, 'sources' | 'protectedEnvironments'>;
  configure(lines: readonly PhaseLine[]): Promise<readonly PhaseLine[]>;
}

/** Tells the lines of a removal what has become of their work. */
export type LineEdit = (lines: readonly PhaseLine[]) => readonly PhaseLine[];

/** Each step gets all lines of the run, and returns those of other kinds as they are. */
export interface ControllerKind {
  /** Addresses of the secrets that the policy gives to the jobs of this kind. */
  policySecrets(policy: Policy, run: Pick<Run, 'environment' | 'request'>): readonly string[];
  /** Adds the settings for their jobs. */
  configure(context: PlanContext, lines: readonly PhaseLine[]): Promise<readonly PhaseLine[]>;
  /** Whether the line's removal will need the files of this apply, which are then kept for longer. */
  keepsSource(ports: Ports, spec: LineSpec): boolean;
  /** Adds the digests that tell whether the line's files have changed. @param open unpacks the commit when it is first called. */
  watchFiles(context: PlanContext, open: () => SourceTree): (spec: LineSpec) => LineSpec;
  /** Compares the lines with what has run before. @param archive the files of the run's commit, if a line needs them. */
  checkHistory(
    context: PlanContext,
    lines: readonly PhaseLine[],
    archive: Uint8Array | undefined,
  ): Promise<readonly PhaseLine[]>;
  /** Undefined if the removal runs no job of this kind. */
  prepareRemoval(context: RemovalContext): Promise<RemovalNeeds | undefined>;
  /** Finds the work of a removal that has to pass to lines that stay. Writes nothing. */
  planTransfer(ports: Ports, run: Run, selected: readonly LedgerLine[]): Promise<LineEdit>;
  /** Passes that work on. Safe to repeat. Undefined if a lease is held, and the step has to be repeated later. */
  transfer(ports: Ports, run: Run, selected: readonly LedgerLine[]): Promise<LineEdit | undefined>;
  /** Why `recreate` cannot be used on a line with entries of this kind. */
  refuseRecreate(line: LedgerLine): Problem | undefined;
}

const unchanged: LineEdit = (lines) => lines;

/** For a kind that needs nothing from the controller. */
export const withoutPreparation: ControllerKind = {
  policySecrets: () => [],
  configure: async (_context, lines) => lines,
  keepsSource: () => false,
  watchFiles: () => (spec) => spec,
  checkHistory: async (_context, lines) => lines,
  prepareRemoval: async () => undefined,
  planTransfer: async () => unchanged,
  transfer: async () => unchanged,
  refuseRecreate: () => undefined,
};
