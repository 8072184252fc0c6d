/** Orders by UTF-16 code units, so that the order, and any hash of it, does not depend on the locale. */
export const compareTexts = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
