/** A rehearsal runs a line's pending migrations on a copy of its database, before approval is requested (P20). */

import type { Advice } from '../../../errors/advice.ts';
import type { ProviderBlock } from '../../config/plan.ts';
import type { LinePhase } from '../../phase/phase.ts';
import type { SchemaForecast } from '../../schema/forecast.ts';

/** An op that can copy databases, and its provider block. */
export interface CopyAccount {
  readonly adapter: string;
  readonly op: string;
  readonly provider: ProviderBlock;
}

export interface NoRehearsal {
  readonly is: 'impossible';
  /** A clause in lower case. */
  readonly why: string;
  /** How to get one. */
  readonly advice: Advice;
}

export const noRehearsal = (why: string, ...advice: Advice): NoRehearsal => ({ is: 'impossible', why, advice });

export interface AllowedRehearsal {
  readonly is: 'allowed';
  /** Where to look for the database, in order. */
  readonly accounts: readonly CopyAccount[];
  /** Ids of the lines with migrations that this one depends on, directly or not. */
  readonly follows: readonly string[];
}

/** The controller's decision for one line and round. */
export type RehearsalSettings = AllowedRehearsal | NoRehearsal;

/** Saved on the run's line before its copy is requested. It outlives its round, so that a later one can show the result. */
export interface RehearsalRecord {
  readonly round: number;
  /** A digest of the command, its files, its variables and the pending migrations. */
  readonly inputs: string;
  readonly account: CopyAccount;
  /** The provider's id of what is copied. */
  readonly source: string;
  /** When the provider deletes the copy by itself, in epoch ms. */
  readonly expiresAt: number;
  /** Set once the copy is ready: the moment whose rows it holds, in epoch ms. */
  readonly takenAt?: number;
  /** The copy's addresses and passwords, encrypted with the run's key, which is deleted when the round ends. */
  readonly sealed?: string;
  /** Set once the migrations have succeeded on the copy. */
  readonly forecast?: SchemaForecast;
}

/** The record of the rehearsal that the line has begun in its current round. */
export const rehearsalOf = ({
  rehearsal,
  round,
  phase,
}: {
  readonly rehearsal?: RehearsalRecord;
  readonly round: number;
  readonly phase: LinePhase;
}): RehearsalRecord | undefined => (phase === 'planning' && rehearsal?.round === round ? rehearsal : undefined);

export const rehearsalFailed = 'REHEARSAL_FAILED';

/** Whether the run ended without asking, because a migration failed on its copy. */
export const hasFailedRehearsal = (run: {
  readonly progress: { readonly problem?: { readonly code: string } };
}): boolean => run.progress.problem?.code === rehearsalFailed;
