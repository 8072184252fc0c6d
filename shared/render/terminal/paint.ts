import pc from 'picocolors';
import type { StatusStyle } from '../text/labels.ts';

/** Colors text by status. */
export type Painter = (tone: StatusStyle['tone'], text: string) => string;

/** The caller decides whether to use color (TTY, NO_COLOR). */
export function painter(colour: boolean): Painter {
  const colours = pc.createColors(colour);
  const by = { bad: colours.red, open: colours.yellow, done: colours.green, same: colours.dim };
  return (tone, text) => by[tone](text);
}
