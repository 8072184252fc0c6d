import { knownSchemes, schemeName } from '../../secrets/reference.ts';
import { quoted } from '../../text/quoted.ts';
import type { Path } from '../../yaml/path.ts';
import { type PolicyCheck, selectStrings } from './policy-check.ts';

const schemePattern = new RegExp(`^(${schemeName})://.`);

/** Refuses each secret address whose scheme is neither built in nor that of a loaded plugin. */
export function validateSchemes({ root, report }: PolicyCheck): void {
  const under = (...path: string[]) => selectStrings(root, ['environments', '*', ...path, '*']);
  const standIns = under('read_secrets');
  // The schema refuses a receiver's URL in place of its address.
  const ofNotify = selectStrings(root, ['notify', '*', '*', 'secret']).filter(({ value }) => !/^https?:/.test(value));
  const validate = (address: string, path: Path, of: 'key' | 'value'): void => {
    const scheme = schemePattern.exec(address)?.[1];
    if (scheme === undefined || knownSchemes().includes(scheme)) return;
    const known = knownSchemes().map((name) => quoted(`${name}://`));
    const advice = `use ${known.join(', ')}, or list its plugin in LOCKKEEPER_PLUGINS`;
    report(path, `there is no secret source ${quoted(`${scheme}://`)}: ${advice}`, of);
  };
  for (const { value, path } of [...under('secrets'), ...under('stacks', 'secrets'), ...standIns, ...ofNotify])
    validate(value, path, 'value');
  for (const { path } of standIns) validate(String(path.at(-1)), path, 'key');
}
