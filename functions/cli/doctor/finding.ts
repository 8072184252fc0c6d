/** The result of one check. Failures and warnings have a `remedy`. Scripts match on `check`, so keep those names stable. */
export interface Finding {
  readonly check: string;
  readonly ok: boolean;
  /** What the check found. Never contains a secret value. */
  readonly says: string;
  readonly remedy?: string;
}

export const fine = (check: string, says: string): Finding => ({ check, ok: true, says });
export const noted = (check: string, says: string, remedy: string): Finding => ({ check, ok: true, says, remedy });
export const wrong = (check: string, says: string, remedy: string): Finding => ({ check, ok: false, says, remedy });
