import type { Found } from './explore.ts';

export const formatTrace = ({ breaks, story }: Found): string =>
  [`  ${breaks}`, ...story.map((says, at) => `    ${String(at).padStart(2)}. ${says}`)].join('\n');
