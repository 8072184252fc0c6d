/** A number and a unit: minutes, hours or days. */
export const durationPattern = /^[1-9]\d{0,5}[mhd]$/;
/** Leases also accept seconds, for installations with short timeouts. */
export const leasePattern = /^[1-9]\d{0,5}[smhd]$/;

const unit = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Converts a duration that matches one of these patterns to milliseconds. */
export const durationMs = (text: string): number => Number(text.slice(0, -1)) * unit[text.at(-1) as keyof typeof unit];
