/** Delay in ms before the sweep retries a run. Doubles each round from 15 minutes up to one day. */
export function untilNextRound(round: number): number {
  const quarterHours = Math.min(96, 2 ** Math.min(round - 1, 7));
  return quarterHours * 15 * 60_000;
}
