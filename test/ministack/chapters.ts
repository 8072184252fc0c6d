/** The demo chapters that work on a deployment, plus deployment-only chapters. */
import type { Chapter } from '../e2e/demo/chapter.ts';
import { again } from '../e2e/demo/steps/again.ts';
import { closing } from '../e2e/demo/steps/closing.ts';
import { consoleEdit } from '../e2e/demo/steps/console.ts';
import { neighbour } from '../e2e/demo/steps/neighbour.ts';
import { opening } from '../e2e/demo/steps/opening.ts';
import { refusal } from '../e2e/demo/steps/refusal.ts';
import { unchanged } from '../e2e/demo/steps/unchanged.ts';
import { deployment } from './chapters/deployment.ts';
import { signatures } from './chapters/signatures.ts';
import { sweep } from './chapters/sweep.ts';

export const chapters: readonly Chapter[] = [
  signatures,
  opening,
  again,
  unchanged,
  consoleEdit,
  deployment,
  neighbour,
  refusal,
  sweep,
  closing,
];
