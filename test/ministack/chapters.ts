/** The demo chapters that work on a deployment, plus deployment-only chapters. */

import { again } from '../../functions/demo/chapters/again.ts';
import { closing } from '../../functions/demo/chapters/closing.ts';
import { consoleEdit } from '../../functions/demo/chapters/console.ts';
import { neighbour } from '../../functions/demo/chapters/neighbour.ts';
import { opening } from '../../functions/demo/chapters/opening.ts';
import { refusal } from '../../functions/demo/chapters/refusal.ts';
import { unchanged } from '../../functions/demo/chapters/unchanged.ts';
import type { Chapter } from '../../functions/demo/context/chapter.ts';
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
