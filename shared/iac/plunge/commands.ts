/** Streams the drift record of one resource. plunge has no command for a whole stack. */
export const driftArgs = (stack: string, urn: string): string[] => [
  'drift',
  '--resource',
  urn,
  '--stream',
  '--stack',
  stack,
];
