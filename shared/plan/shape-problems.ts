import type { Problem } from '../errors/error.ts';
import { type Judged, shapeProblems as problemsOfShape } from '../yaml/shape-problems.ts';
import { isBrokenForm } from './form-rules.ts';

/** Validates part of a plan against a schema. Skips invalid value forms, which `form-rules.ts` already reports. */
export const shapeProblems = (judged: Omit<Judged, 'alreadyReported'>): Problem[] => problemsOfShape({ ...judged, alreadyReported: isBrokenForm });
