import { answeredKey } from './box.ts';
import { isStanding, type Tick } from './tick.ts';

/** The current sequence number (`no`) of each checkbox, by {@link checkboxKey}. */
export function answeredIn(ticks: readonly Tick[]): ReadonlyMap<string, number> {
  const answered = new Map<string, number>();
  for (const tick of ticks) {
    if (isStanding(tick) || tick.state === 'withdrawn') continue;
    const key = answeredKey(tick);
    answered.set(key, Math.max(answered.get(key) ?? 0, tick.no + 1));
  }
  // If two users checked the same checkbox, it keeps its number until both requests finish.
  for (const tick of ticks.filter(isStanding)) answered.set(answeredKey(tick), tick.no);
  return answered;
}
