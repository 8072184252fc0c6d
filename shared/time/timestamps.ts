/** Formats an ISO 8601 UTC time as `2026-01-06 09:00 UTC`. */
export const formatUtc = (iso: string): string => `${iso.slice(0, 16).replace('T', ' ')} UTC`;
