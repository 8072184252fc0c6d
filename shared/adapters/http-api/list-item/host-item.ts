import { domainToASCII } from 'node:url';
import { invalid } from '../../../plan/params/param.ts';

/** A path is refused, because `https://feat/cart.example.com` would give the host `feat`. */
const hostOrOrigin = /^(?:https?:\/\/)?([\p{L}\p{M}\d-]+(?:\.[\p{L}\p{M}\d-]+)*)(?::\d+)?\/?$/u;

/** The item of a line with `item_format: host`. @throws LockkeeperError PARAM_INVALID */
export function hostItem(given: string): string {
  // A plan has `{line.output}` in place of an output that is not known yet.
  if (/\{[^{}]+\}/.test(given)) return given.replace(/^https?:\/\/|\/$/g, '');
  const host = hostOrOrigin.exec(given.toLowerCase())?.[1];
  // A browser reports an internationalized name in its `xn--` form.
  const ascii = host && /\P{ASCII}/u.test(host) ? domainToASCII(host) : host;
  if (ascii) return ascii;
  throw invalid(
    'The entry must be a host name or a URL, without a path or wildcard, such as `${ctx.slug}.example.com`.',
  );
}
