/** The `format` of each kind of control message. Queued messages outlive a deployment, so the numbers never change. */
export const controlFormat = {
  wake: 1,
  task: 2,
  missedEvents: 3,
  cleanUp: 4,
  dashboard: 5,
  scan: 6,
  toolEnded: 7,
  publish: 8,
} as const;
