import { expect } from 'vitest';
import type { Step } from '../../errors/advice.ts';

/** Matches a list of steps if one has these fields. */
export const offering = (step: Step): unknown => expect.arrayContaining([expect.objectContaining(step)]);
