import type { OutputSpec } from '../../model/op/op.ts';

export const plainOutput = (about: string): OutputSpec => ({ available: 'immediate', about });
export const secretOutput = (about: string): OutputSpec => ({ available: 'immediate', sensitive: true, about });
export const deployOutput = (about: string): OutputSpec => ({ available: 'external', event: 'deploy', about });
