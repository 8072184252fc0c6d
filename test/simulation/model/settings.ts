/** The model's initial states and event budgets. */

/** How often each event may occur on one path. */
export interface Budget {
  /** Decisions by all users together. */
  readonly answers: number;
  readonly withdrawals: number;
  readonly freezes: number;
  /** The window closes, and then opens. */
  readonly windows: number;
  readonly hotfixes: number;
  readonly cancels: number;
  /** Manual changes or deletions at the provider. */
  readonly edits: number;
  /** Another writer's record in the ledger. */
  readonly records: number;
  /** A newer commit. */
  readonly commits: number;
  /** The same commit once more. */
  readonly again: number;
  /** The provider starts rejecting writes to x. */
  readonly refusals: number;
  /** Successful deployments of commit one. */
  readonly deployments: number;
  /** Duplicate deliveries. */
  readonly twice: number;
  /** Crashes. */
  readonly deaths: number;
  /** Stalls during which another move runs. */
  readonly stills: number;
  readonly minutes: number;
  readonly sweeps: number;
  /** Expiry of an approval request. */
  readonly days: number;
}

export interface Setting {
  readonly name: string;
  readonly mode: 'local' | 'installation';
  /** The eligible approvers. */
  readonly people: readonly string[];
  /** Required approvals. */
  readonly required: number;
  readonly recheck?: boolean;
  /** Production has a release window: see `windows.ts`. */
  readonly windows?: true;
  /** Production has one rule of this kind: see `rules.ts`. */
  readonly rule?: 'allow' | 'deny' | 'review' | 'rego';
  /** Each commit's plan. `zero`, if present, is already applied, and `one` is waiting for approval. */
  readonly commits: Readonly<Record<string, readonly object[]>>;
  /** Alternative initial states: the task token is not stored yet, ann's approval is not processed yet, or the run is waiting for a deployment. */
  readonly begins?: 'asking' | 'approved' | 'waiting';
  /** The functions that may crash or stall. Default: all. */
  readonly faulty?: 'control' | 'lines';
  /** The state limit in tests. */
  readonly states: number;
  readonly budget: Budget;
}

const plan = (x: string, y: string | object): object[] => [
  { id: 'a', things: { x } },
  { id: 'b', things: { y }, depends_on: ['a'] },
];

export const nothing: Budget = {
  answers: 0,
  freezes: 0,
  windows: 0,
  hotfixes: 0,
  withdrawals: 0,
  cancels: 0,
  edits: 0,
  records: 0,
  commits: 0,
  again: 0,
  refusals: 0,
  deployments: 0,
  twice: 0,
  deaths: 0,
  stills: 0,
  minutes: 0,
  sweeps: 0,
  days: 0,
};

const base: Omit<Setting, 'name' | 'budget'> = {
  mode: 'installation',
  people: ['ann', 'bob'],
  required: 1,
  states: 20_000,
  commits: { zero: plan('1', '2'), one: plan('2', '3'), two: plan('4', '5') },
};

export const settingOf = (name: string, budget: Budget, more: Partial<Setting> = {}): Setting => ({
  ...base,
  budget,
  ...more,
  name,
  commits: { ...base.commits, ...more.commits },
});

/** A plan with independent lines. */
export const apart = (x: string, y: string): object[] => [
  { id: 'a', things: { x } },
  { id: 'b', things: { y } },
];
const parallel: Partial<Setting> = { commits: { zero: apart('1', '2'), one: apart('2', '3'), two: apart('4', '5') } };

/** The second line needs the deployment URL, so the run releases its lease and waits. */
const waits: Partial<Setting> = { commits: { one: plan('2', { from: 'a.url' }) } };
const waiting: Partial<Setting> = { ...waits, begins: 'waiting' };

/** Commit one creates a resource, so it asks. Commit two only updates. */
export const allowing: Partial<Setting> = {
  rule: 'allow',
  commits: { one: [...plan('2', '3'), { id: 'c', things: { z: '1' } }] },
};

export const settings: readonly Setting[] = [
  settingOf('a rule allows updates', { ...nothing, commits: 1, edits: 1, freezes: 1 }, { ...allowing, states: 900 }),
  settingOf('a rule denies creations', { ...nothing, answers: 2, edits: 1 }, { rule: 'deny', states: 700 }),
  settingOf(
    'Conftest denies creations',
    { ...nothing, answers: 1, commits: 1 },
    { ...allowing, rule: 'rego', states: 400 },
  ),
  settingOf('a rule names its reviewer', { ...nothing, answers: 2, withdrawals: 1 }, { rule: 'review', states: 500 }),
  settingOf('live state changes', { ...nothing, answers: 2, edits: 1, records: 1 }, { states: 12_000 }),
  settingOf('a newer commit comes', { ...nothing, answers: 2, commits: 1, records: 1 }, { states: 7000 }),
  settingOf('the same commit comes again', { ...nothing, answers: 2, again: 1 }, { states: 5000 }),
  settingOf('time passes', { ...nothing, answers: 2, days: 1, sweeps: 1, minutes: 1 }, { states: 5000 }),
  settingOf('messages come twice', { ...nothing, answers: 2, twice: 2, edits: 1 }, { states: 4000 }),
  settingOf('two have to approve', { ...nothing, answers: 4, records: 1 }, { required: 2, states: 5000 }),
  settingOf(
    'every line is rechecked',
    { ...nothing, answers: 2, edits: 1, records: 1 },
    { recheck: true, states: 6000 },
  ),
  settingOf(
    'a run is cancelled',
    { ...nothing, answers: 1, cancels: 1, withdrawals: 1, edits: 1, records: 1 },
    { states: 5000 },
  ),
  settingOf(
    'a window closes and opens',
    { ...nothing, answers: 1, windows: 2, hotfixes: 1 },
    { windows: true, states: 900 },
  ),
  settingOf(
    'a window closes during a recheck',
    { ...nothing, windows: 2 },
    { windows: true, recheck: true, begins: 'approved', states: 500 },
  ),
  settingOf('production is frozen', { ...nothing, answers: 2, freezes: 1, records: 1 }, { states: 3000 }),
  settingOf(
    'production is frozen while every line is rechecked',
    { ...nothing, answers: 1, freezes: 1, edits: 1 },
    { recheck: true, begins: 'approved', states: 1500 },
  ),
  settingOf(
    'a run waits for a deployment',
    { ...nothing, answers: 1, deployments: 1, edits: 1, records: 1, cancels: 1 },
    { ...waits, states: 3000 },
  ),
  settingOf(
    'a run waits while live state changes',
    { ...nothing, answers: 2, deployments: 1, edits: 1, records: 1, sweeps: 1 },
    { ...waiting, states: 2000 },
  ),
  settingOf(
    'a run waits long',
    { ...nothing, answers: 1, deployments: 1, freezes: 1, days: 1, commits: 1 },
    { ...waiting, states: 2500 },
  ),
  settingOf(
    'a run that waits meets deaths and a cancel',
    { ...nothing, deployments: 1, cancels: 1, deaths: 2, minutes: 1 },
    { ...waiting, states: 1200 },
  ),
  settingOf(
    'lines stand side by side',
    { ...nothing, answers: 1, edits: 2, refusals: 1, records: 1 },
    { ...parallel, states: 3000 },
  ),
  settingOf(
    'steps die',
    { ...nothing, answers: 1, deaths: 1, records: 1, minutes: 1 },
    { faulty: 'control', states: 700 },
  ),
  settingOf(
    'steps of a recheck die',
    { ...nothing, answers: 1, deaths: 1, edits: 1, minutes: 1 },
    { recheck: true, faulty: 'control', states: 700 },
  ),
  settingOf('lines die', { ...nothing, answers: 1, deaths: 1, edits: 1, minutes: 1 }, { faulty: 'lines', states: 700 }),
  settingOf(
    'a crash during a cancel',
    { ...nothing, cancels: 1, deaths: 1, minutes: 1, sweeps: 1 },
    { begins: 'approved', states: 1500 },
  ),
  settingOf('steps stall', { ...nothing, answers: 2, stills: 1, withdrawals: 1 }, { faulty: 'control', states: 700 }),
  settingOf(
    'lines stall',
    { ...nothing, answers: 1, stills: 1, edits: 1, refusals: 1 },
    { ...parallel, faulty: 'lines', states: 700 },
  ),
];
