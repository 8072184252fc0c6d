import { didYouMean } from '../../errors/nearest.ts';
import { quoted } from '../../errors/quoted.ts';
import { invalid } from '../params/param.ts';

/** Same syntax as in HTTP adapter paths. */
const placeholder = /(?<!\$)\{([a-z][a-z0-9_]*)\}/g;

export const namesIn = (text: string): string[] => [...new Set([...text.matchAll(placeholder)].map((found) => found[1] as string))];

/** Substitutes placeholders in a single pass. */
export const interpolate = (text: string, lookUp: (name: string) => string): string => text.replace(placeholder, (_whole, name: string) => lookUp(name));

/** @throws LockkeeperError PARAM_INVALID for an undefined placeholder, which is usually a typo. */
export function validatePlaceholders(param: string, text: string, vars: readonly string[]): void {
  const unknown = namesIn(text).find((name) => !vars.includes(name));
  if (unknown === undefined) return;
  const what = `\`${param}\` uses ${quoted(`{${unknown}}`)}, which is not defined in \`vars\`${didYouMean(unknown, vars)}`;
  throw invalid(`${what}: define it, or add spaces (\`{ ${unknown} }\`) to use it as plain text.`);
}
