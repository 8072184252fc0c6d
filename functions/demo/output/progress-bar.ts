import pc from 'picocolors';
import { secondsUntil } from '../../../shared/time/timestamps.ts';
import { clearLine, type Screen } from './screen.ts';

const width = 30;
const redrawMs = 100;

/** Shows a progress bar while waiting, or one plain line if stdout is not a terminal. */
export async function progressBar<T>(
  { print, live, colour }: Screen,
  what: string,
  expectedMs: number,
  coming: Promise<T>,
): Promise<T> {
  const expected = Math.max(1, expectedMs);
  if (!live) {
    print(`      waiting ${what} (about ${Math.ceil(expected / 1000)} s)\n`);
    return coming;
  }
  const paint = pc.createColors(colour);
  const started = performance.now();
  const draw = () => {
    const gone = performance.now() - started;
    const full = Math.min(width, Math.round((gone / expected) * width));
    const left = Math.max(0, secondsUntil(expected, gone));
    const bar = paint.cyan('█'.repeat(full)) + paint.dim('░'.repeat(width - full));
    print(`${clearLine}      ${bar} ${String(left).padStart(2)} s ${what}`);
  };
  draw();
  const timer = setInterval(draw, redrawMs);
  try {
    return await coming;
  } finally {
    clearInterval(timer);
    print(clearLine);
  }
}
