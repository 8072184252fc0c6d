/** Retention in days, by key prefix. Receipts are not listed because they never expire. */
export const objectLifetimes = {
  runs: 90,
  plans: 180,
  drift: 180,
  tools: 2,
  sources: 2,
  'plans/saved': 30,
  words: 90,
  'unsaved-state': 90,
  teardown: 365,
} as const;
