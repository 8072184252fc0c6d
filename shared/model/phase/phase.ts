/** Changed only by compare-and-swap on the run item. */
export type Phase = 'preparing' | 'planning' | 'awaiting' | 'guarding' | 'applying' | 'waiting' | 'rolling-back' | 'settling' | 'done';
/** The phases that run line jobs. */
export type LinePhase = 'planning' | 'applying' | 'rolling-back';
