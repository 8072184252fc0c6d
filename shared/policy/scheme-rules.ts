import type { Problem } from '../errors/error.ts';
import { knownSchemes, schemeName } from '../secrets/reference.ts';
import { quoted } from '../text/quoted.ts';
import type { PositionOf } from '../yaml/path.ts';
import { selectStrings } from './select.ts';

const schemePattern = new RegExp(`^(${schemeName})://.`);

/** A problem for each secret address whose scheme is neither built in nor that of a loaded plugin. */
export function unknownSchemeProblems(root: unknown, positionOf: PositionOf): Problem[] {
  const under = (...path: string[]) => selectStrings(root, ['environments', '*', ...path, '*']);
  const standIns = under('read_secrets');
  // The schema refuses a receiver's URL in place of its address.
  const ofNotify = selectStrings(root, ['notify', '*', '*', 'secret']).filter(({ value }) => !/^https?:/.test(value));
  const addresses = [
    ...[...under('secrets'), ...under('stacks', 'secrets'), ...standIns, ...ofNotify].map((one) => ({
      ...one,
      of: 'value' as const,
    })),
    ...standIns.map(({ path }) => ({ value: String(path.at(-1)), path, of: 'key' as const })),
  ];
  return addresses.flatMap(({ value, path, of }): Problem[] => {
    const scheme = schemePattern.exec(value)?.[1];
    if (scheme === undefined || knownSchemes().includes(scheme)) return [];
    const known = knownSchemes().map((one) => quoted(`${one}://`));
    const advice = `use ${known.join(', ')}, or list its plugin in LOCKKEEPER_PLUGINS`;
    const message = `there is no secret source ${quoted(`${scheme}://`)}: ${advice}`;
    return [{ code: 'POLICY_INVALID', message, at: positionOf(path, of) }];
  });
}
