import type { Scalar } from '../../model/config/plan.ts';
import { invalid } from '../../plan/params/param.ts';
import { asScalar } from '../../plan/params/value-tree.ts';
import { quoted } from '../../text/quoted.ts';
import type { Variation } from './flag.ts';

/**
 * Finds a variation by name or value. Values are compared as text, because an interpolated `true` or `42` arrives as a string.
 * @throws LockkeeperError PARAM_INVALID unless exactly one matches.
 */
export function chooseVariation(flag: string, variations: readonly Variation[], wanted: Scalar): Variation {
  const text = String(wanted);
  const number = text.trim() === '' ? Number.NaN : Number(text);
  const [match, ...others] = variations.filter(
    ({ name, value }) => (name && name === text) || String(asScalar(value)) === text || value === number,
  );
  if (match && others.length === 0) return match;
  const choices = variations.map(({ name, value }) => quoted(name || String(asScalar(value)))).join(', ');
  throw invalid(
    `\`variation\` matches ${match ? 'several variations' : 'no variation'} of flag ${flag}. Use a name or value that identifies one of ${choices}.`,
  );
}
