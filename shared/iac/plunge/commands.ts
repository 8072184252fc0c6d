/** Arguments that stream drift records for one resource or all. Based on plunge's documentation. */
export const driftArgs = (stack: string, resource?: string): string[] => [
  'drift',
  ...(resource === undefined ? [] : ['--resource', resource]),
  '--stream',
  '--stack',
  stack,
];
