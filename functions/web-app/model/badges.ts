import type { Badge, Tone } from './views.ts';

const severity: readonly Tone[] = ['bad', 'warn', 'info', 'good', 'neutral'];

/** Sorts badges by severity, and keeps one of each text. */
export function worstFirst(badges: readonly Badge[]): Badge[] {
  const distinct = [...new Map(badges.map((badge) => [badge.text, badge])).values()];
  return distinct.sort((a, b) => severity.indexOf(a.tone) - severity.indexOf(b.tone));
}
