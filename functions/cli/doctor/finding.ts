/** The result of one check. Failures and warnings have a `remedy`. Scripts match on `check`, so keep those names stable. */
export interface Finding {
  readonly check: string;
  readonly ok: boolean;
  /** What the check found. Never contains a secret value. */
  readonly says: string;
  readonly remedy?: string;
}

export const passed = (check: string, says: string): Finding => ({ check, ok: true, says });
export const warning = (check: string, says: string, remedy: string): Finding => ({ check, ok: true, says, remedy });
export const failure = (check: string, says: string, remedy: string): Finding => ({ check, ok: false, says, remedy });
