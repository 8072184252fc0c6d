import type { Problem } from '../errors/error.ts';
import { shapeProblems as problemsOfShape, type SchemaCheck } from '../yaml/shape-problems.ts';
import { isInvalidForm } from './form-rules.ts';

/** Validates part of a plan against a schema. Skips invalid value forms, which `form-rules.ts` already reports. */
export const shapeProblems = (input: Omit<SchemaCheck, 'alreadyReported'>): Problem[] => problemsOfShape({ ...input, alreadyReported: isInvalidForm });
