import { checkboxKey } from '../../model/dashboard/checkbox.ts';
import { type DashboardRequest, isActiveRequest } from './dashboard-request.ts';

/** The current sequence number (`no`) of each checkbox, by {@link checkboxKey}. */
export function currentCheckboxNumbers(ticks: readonly DashboardRequest[]): ReadonlyMap<string, number> {
  const answered = new Map<string, number>();
  for (const tick of ticks) {
    if (isActiveRequest(tick) || tick.state === 'withdrawn') continue;
    const key = checkboxKey(tick);
    answered.set(key, Math.max(answered.get(key) ?? 0, tick.no + 1));
  }
  // If two users checked the same checkbox, it keeps its number until both requests finish.
  for (const tick of ticks.filter(isActiveRequest)) answered.set(checkboxKey(tick), tick.no);
  return answered;
}
