import type { Chapter } from './chapter.ts';
import { again } from './steps/again.ts';
import { closing } from './steps/closing.ts';
import { consoleEdit } from './steps/console.ts';
import { deployment } from './steps/deployment.ts';
import { drift } from './steps/drift.ts';
import { moved } from './steps/moved.ts';
import { neighbour } from './steps/neighbour.ts';
import { opening } from './steps/opening.ts';
import { production } from './steps/production.ts';
import { refusal } from './steps/refusal.ts';
import { sharing } from './steps/sharing.ts';
import { stack } from './steps/stack.ts';
import { takeover } from './steps/takeover.ts';
import { unchanged } from './steps/unchanged.ts';

export const chapters: readonly Chapter[] = [
  opening,
  again,
  unchanged,
  consoleEdit,
  deployment,
  neighbour,
  refusal,
  takeover,
  closing,
  production,
  moved,
  drift,
  stack,
  sharing,
];

/** Returns the named chapters and their prerequisites in order, or all chapters if none is named. */
export function selectChapters(names: readonly string[]): readonly Chapter[] {
  if (names.length === 0) return chapters;
  const wanted = new Set(names);
  for (const chapter of chapters.toReversed())
    if (wanted.has(chapter.name)) for (const name of chapter.after) wanted.add(name);
  return chapters.filter((chapter) => wanted.has(chapter.name));
}
