import type { Engine } from '../format/record.ts';

/** Engines whose output Lockkeeper can read. */
export const readEngines = [
  'terraform',
  'tofu',
  'choudoufu',
  'chant',
  'pulumi',
  'plunge',
] as const satisfies readonly Engine[];
