/** Returns the scheduled time in epoch ms. Manual invocations and older templates send none, and the caller then uses the current time. */
export function scheduledTime(text: string | undefined): number | undefined {
  const at = text === undefined ? Number.NaN : Date.parse(text);
  return Number.isNaN(at) ? undefined : at;
}
