import { again } from './chapters/again.ts';
import { closing } from './chapters/closing.ts';
import { consoleEdit } from './chapters/console.ts';
import { deployment } from './chapters/deployment.ts';
import { drift } from './chapters/drift.ts';
import { moved } from './chapters/moved.ts';
import { neighbour } from './chapters/neighbour.ts';
import { opening } from './chapters/opening.ts';
import { production } from './chapters/production.ts';
import { promotion } from './chapters/promotion.ts';
import { refusal } from './chapters/refusal.ts';
import { review } from './chapters/review.ts';
import { rollback } from './chapters/rollback.ts';
import { rule } from './chapters/rule.ts';
import { sharing } from './chapters/sharing.ts';
import { stack } from './chapters/stack.ts';
import { takeover } from './chapters/takeover.ts';
import { unchanged } from './chapters/unchanged.ts';
import type { Chapter } from './context/chapter.ts';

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
  review,
  rule,
  rollback,
  promotion,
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
