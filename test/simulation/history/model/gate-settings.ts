/** Production always needs an approval, denies two changes and follows the environment before it, if there is one. */
export interface Gates {
  /** A rule allows updates of variables from the start. Otherwise a pull request may add it. */
  readonly allows: boolean;
  readonly window: boolean;
  /** `approve_on_pull_request`. */
  readonly review: boolean;
  /** Every plan has {@link checkLine}, which staging must pass. */
  readonly verify: boolean;
  readonly previews: boolean;
  readonly dashboard: boolean;
  readonly slack: boolean;
  /** Every released environment allows all channels, with the console. */
  readonly console: boolean;
  /** Every environment has `wait_for` with {@link ciCheck}. */
  readonly checks: boolean;
  /** `solo_rollback`. */
  readonly solo: boolean;
}

/** Saved histories rely on these. */
export const defaultGates: Gates = {
  allows: true,
  window: true,
  review: true,
  verify: false,
  previews: true,
  dashboard: false,
  slack: false,
  console: false,
  checks: false,
  solo: false,
};
