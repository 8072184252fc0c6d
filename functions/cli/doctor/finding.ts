import type { Reader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Advice } from '../../../shared/errors/advice.ts';

/** The result of one check. Failures and warnings have a `remedy`. Scripts match on `check`, so keep those names stable. */
export interface Finding {
  readonly check: string;
  readonly ok: boolean;
  /** What the check found. Never contains a secret value. */
  readonly says: string;
  readonly remedy?: Advice;
}

/** A finding as it is printed. */
export type SpelledFinding = Omit<Finding, 'remedy'> & { readonly remedy?: string };

export const spellFinding = ({ remedy, ...finding }: Finding, reader: Reader): SpelledFinding =>
  remedy ? { ...finding, remedy: say(reader, ...remedy) } : finding;

export const passed = (check: string, says: string): Finding => ({ check, ok: true, says });
export const warning = (check: string, says: string, ...remedy: Advice): Finding => ({ check, ok: true, says, remedy });
export const failure = (check: string, says: string, ...remedy: Advice): Finding => ({
  check,
  ok: false,
  says,
  remedy,
});
