/** Changed only by compare-and-swap on the run item. workflows/run-lifecycle.ts has the steps and transitions. */
export type Phase =
  'preparing' | 'planning' | 'awaiting' | 'guarding' | 'applying' | 'waiting' | 'rolling-back' | 'settling' | 'done';
/** The phases in which the round is over. */
export type IdlePhase = 'waiting' | 'done';
/** The phases that need neither an approval request nor an outcome. */
export type WorkingPhase = Exclude<Phase, 'awaiting' | 'guarding' | IdlePhase>;
/** The phases that run line jobs. */
export type LinePhase = 'planning' | 'applying' | 'rolling-back';

interface PhaseTraits {
  /** The Step Functions task that waits during this phase, if the run has an execution. */
  readonly task?: 'replan' | 'ask' | 'guard';
  /** The step may have to wait for the scope's lease. */
  readonly acquiresLease?: true;
  /** The phase leads up to line jobs, so a crash in it interrupts no write. */
  readonly precedesLines?: true;
  /** The round is over. Steps take no claim, and their failure does not fail the run. */
  readonly idle?: true;
  readonly cancellable: boolean;
}

export const phaseTraits: Readonly<Record<Phase, PhaseTraits>> = {
  preparing: { cancellable: true, task: 'replan', precedesLines: true, acquiresLease: true },
  planning: { cancellable: true, task: 'replan' },
  awaiting: { cancellable: true, task: 'ask', precedesLines: true },
  guarding: { cancellable: true, task: 'guard', precedesLines: true, acquiresLease: true },
  applying: { cancellable: true },
  'rolling-back': { cancellable: false },
  settling: { cancellable: false, acquiresLease: true },
  waiting: { cancellable: true, idle: true },
  done: { cancellable: false, idle: true },
};

export const cancellablePhases: readonly Phase[] = (Object.keys(phaseTraits) as Phase[]).filter(
  (phase) => phaseTraits[phase].cancellable,
);

/** Completes "the run is …" in messages. */
export const phaseLabels: Readonly<Record<Phase, string>> = {
  preparing: 'preparing',
  planning: 'planning',
  awaiting: 'waiting for approval',
  guarding: 'checking its approval',
  applying: 'applying',
  'rolling-back': 'rolling back',
  settling: 'finishing',
  waiting: 'waiting for an event',
  done: 'done',
};

type InPhase = { readonly phase: Phase };

export const isIdle = ({ phase }: InPhase): boolean => phaseTraits[phase].idle === true;
export const hasEnded = ({ phase }: InPhase): boolean => phase === 'done';
export const isAwaitingApproval = <T extends InPhase>(run: T): run is T & { readonly phase: 'awaiting' } =>
  run.phase === 'awaiting';
export const isWaitingForEvent = ({ phase }: InPhase): boolean => phase === 'waiting';
export const isPlanning = ({ phase }: InPhase): boolean => phase === 'planning';
export const isRollingBack = ({ phase }: InPhase): boolean => phase === 'rolling-back';
