/** The three ways to run, by where the state is. Ask for a trait, as in `modeOf(ports).hasTimers`, and not for a name. */

export type Mode = 'folder' | 'postgres' | 'installation';

export interface ModeTraits {
  /** It works between commands: delayed messages and a sweep wake what waits. Otherwise a run advances only inside a command. */
  readonly hasTimers: boolean;
  /** Webhooks, comments and buttons reach it. */
  readonly receivesEvents: boolean;
  /** Its runs keep checks, comments and Slack cards up to date. */
  readonly publishes: boolean;
  /** GitHub or AWS proves who decided. Otherwise it trusts the local user, or the name that a CI host reports. */
  readonly verifiesPeople: boolean;
  /** The policy's `required` applies. Otherwise one approval is enough, because the state has one user. */
  readonly countsApprovals: boolean;
  /** Runs read a clone and its working tree. Otherwise they read commits through GitHub's API, which can be down. */
  readonly readsCheckout: boolean;
  /** It applies files that the policy does not list, so one ledger may have served several. */
  readonly takesUnlistedPlans: boolean;
  /** It is inside the user's network. */
  readonly reachesPrivateHosts: boolean;
  /** CI jobs share the state, each with the role of its environment. */
  readonly runsInJobs: boolean;
  /** What a backup must restore, for messages. */
  readonly store: string;
}

const onUsersMachine = {
  hasTimers: false,
  receivesEvents: false,
  publishes: false,
  verifiesPeople: false,
  readsCheckout: true,
  takesUnlistedPlans: true,
  reachesPrivateHosts: true,
} as const;

export const modeTraits: Readonly<Record<Mode, ModeTraits>> = {
  folder: { ...onUsersMachine, countsApprovals: false, runsInJobs: false, store: 'the state folder' },
  postgres: { ...onUsersMachine, countsApprovals: true, runsInJobs: true, store: 'the state database' },
  installation: {
    hasTimers: true,
    receivesEvents: true,
    publishes: true,
    verifiesPeople: true,
    countsApprovals: true,
    readsCheckout: false,
    takesUnlistedPlans: false,
    reachesPrivateHosts: false,
    runsInJobs: false,
    store: 'the bucket',
  },
};

export const modeOf = ({ mode }: { readonly mode: Mode }): ModeTraits => modeTraits[mode];
