/** What follows from a run's purpose. Code that treats several purposes alike asks for a trait instead of listing them. */

import type { PurposeName, RunIntent, WithPurpose } from './purpose.ts';

export interface PurposeTraits {
  /** The stored intent, which selects the workflow. */
  readonly intent: RunIntent;
  /** The lowest format of the run item that older versions either handle correctly or refuse. See `run-codec.ts`. */
  readonly format: number;
  /** What `status` and notes call the run. Lists also use it to tell the purposes of a prune apart. */
  readonly word: string;
  /**
   * The GitHub check that shows the run: none, the environment's or the merge preview's. Any other value is the last
   * word in the name of a check of the run's own.
   */
  readonly check:
    | 'none'
    | 'environment'
    | 'after-merge'
    | 'prune'
    | 'partial'
    | 'verify'
    | 'apply'
    | 'repair'
    | 'rollback';
  /** It may write changes of its commit to the providers. */
  readonly releasesCommit: boolean;
  /** It applies commits that the scope has had before, so it skips promotion and never undoes itself after a failure. */
  readonly appliesReleased: boolean;
  /** After a rollback, it takes each line from the commit that is live for it. */
  readonly usesLiveCommits: boolean;
  /** It starts writing only once the checks in `wait_for` have passed on its commit. */
  readonly waitsForChecks: boolean;
  /** It applies only some lines or changes, so its success does not mean that the commit is released. */
  readonly isPartial: boolean;
  /** Resources that have left the plan file become orphans when it ends. */
  readonly mayOrphan: boolean;
  /** When it ends, it records the dependencies of its lines, and hands orphans to the plans that declare them. */
  readonly settlesLedger: boolean;
  /** Its commit enters the scope's history. */
  readonly recordsHistory: boolean;
  /** It takes entries out of the ledger and leaves their resources at the provider. */
  readonly keepsResources: boolean;
  /** It changes neither the providers nor the ledger. */
  readonly onlyReads: boolean;
  /** It plans unmerged code in the default branch's scope, where it must lock and record nothing. */
  readonly isUnmerged: boolean;
  /** It plans the result of a merge, with only the policy's read-only credentials and secrets. */
  readonly hasReadOnlyAccess: boolean;
  /** It plans a stack before the stacks that it depends on are applied, with the outputs that their plans know. */
  readonly assumesOutputs: boolean;
  /** The repository is gone, so an administrator's command replaces the approval. */
  readonly retires: boolean;
}

/** A row starts from the family that it belongs to, and still has to name its intent, format, word and check. */
type Family = Omit<PurposeTraits, 'intent' | 'format' | 'word' | 'check'>;

const removes: Family = {
  appliesReleased: false,
  usesLiveCommits: false,
  releasesCommit: false,
  waitsForChecks: false,
  isPartial: false,
  mayOrphan: false,
  settlesLedger: false,
  recordsHistory: false,
  keepsResources: false,
  onlyReads: false,
  isUnmerged: false,
  hasReadOnlyAccess: false,
  assumesOutputs: false,
  retires: false,
};
const repairsLedger: Family = removes;
const handsOver: Family = { ...removes, keepsResources: true };
const goesBack: Family = { ...removes, appliesReleased: true, isPartial: true };
const reads: Family = { ...removes, onlyReads: true };
const previews: Family = { ...reads, assumesOutputs: true };
const plansMerge: Family = { ...previews, isUnmerged: true, hasReadOnlyAccess: true };
const releases: Family = {
  ...removes,
  releasesCommit: true,
  waitsForChecks: true,
  mayOrphan: true,
  settlesLedger: true,
  recordsHistory: true,
};
const releasesLines: Family = { ...releases, isPartial: true, mayOrphan: false };
const releasesChanges: Family = { ...releasesLines, settlesLedger: false };

export const purposeTraits: Readonly<Record<PurposeName, PurposeTraits>> = {
  release: { ...releases, intent: 'follow', format: 1, word: 'release', check: 'environment' },
  'partial-release': { ...releasesLines, intent: 'follow', format: 8, word: 'partial release', check: 'partial' },
  apply: { ...releases, intent: 'apply', format: 1, word: 'apply', check: 'environment' },
  'partial-apply': { ...releasesLines, intent: 'apply', format: 8, word: 'partial release', check: 'partial' },
  rollback: { ...goesBack, intent: 'apply', format: 10, word: 'rollback', check: 'rollback' },
  'rollback-plan': { ...goesBack, onlyReads: true, intent: 'plan', format: 11, word: 'dry run', check: 'none' },
  'live-repair': { ...goesBack, usesLiveCommits: true, intent: 'apply', format: 10, word: 'repair', check: 'repair' },
  'dashboard-apply': { ...releasesChanges, intent: 'follow', format: 4, word: 'dashboard request', check: 'apply' },
  'dashboard-repair': {
    ...releasesChanges,
    recordsHistory: false,
    usesLiveCommits: true,
    waitsForChecks: false,
    intent: 'follow',
    format: 4,
    word: 'dashboard request',
    check: 'repair',
  },
  'preview-check': { ...releases, intent: 'follow', format: 7, word: 'preview check', check: 'environment' },
  verification: {
    ...releasesLines,
    releasesCommit: false,
    waitsForChecks: false,
    intent: 'follow',
    format: 9,
    word: 'verification',
    check: 'verify',
  },
  plan: { ...previews, intent: 'plan', format: 1, word: 'plan', check: 'none' },
  'merge-preview': { ...plansMerge, intent: 'plan', format: 3, word: 'merge preview', check: 'after-merge' },
  'branch-plan': { ...plansMerge, intent: 'plan', format: 3, word: 'plan', check: 'none' },
  'local-branch-plan': { ...previews, isUnmerged: true, intent: 'plan', format: 1, word: 'plan', check: 'none' },
  exec: { ...reads, usesLiveCommits: true, intent: 'plan', format: 7, word: 'exec', check: 'none' },
  scan: { ...reads, usesLiveCommits: true, intent: 'drift', format: 4, word: 'scan', check: 'none' },
  destroy: { ...removes, intent: 'destroy', format: 1, word: 'destroy', check: 'environment' },
  'clean-up': { ...removes, intent: 'follow', format: 1, word: 'clean-up', check: 'environment' },
  'repeat-destroy': { ...removes, intent: 'destroy', format: 1, word: 'destroy', check: 'environment' },
  retire: { ...removes, retires: true, intent: 'destroy', format: 1, word: 'destroy', check: 'environment' },
  'retire-forget': { ...handsOver, retires: true, intent: 'prune', format: 6, word: 'forget', check: 'prune' },
  'list-orphans': { ...reads, intent: 'prune', format: 2, word: 'prune', check: 'prune' },
  prune: { ...removes, intent: 'prune', format: 2, word: 'prune', check: 'prune' },
  undo: { ...removes, intent: 'prune', format: 3, word: 'undo', check: 'prune' },
  forget: { ...handsOver, intent: 'prune', format: 6, word: 'forget', check: 'prune' },
  move: { ...handsOver, intent: 'prune', format: 6, word: 'move', check: 'prune' },
  'preview-recovery': { ...reads, intent: 'recover', format: 2, word: 'recover', check: 'none' },
  recover: { ...repairsLedger, intent: 'recover', format: 2, word: 'recover', check: 'none' },
};

/** A release becomes a destroy if its pull request is closed. Its traits stay, so also check `run.kind` where that matters. */
export const traitsOf = ({ request }: WithPurpose): PurposeTraits => purposeTraits[request.purpose.name];
