/** An action with `request.url` runs as a request to an implicit API without credentials, so the host policy applies to it unchanged. */
import { z } from 'zod';
import { valueAt } from '../../../json/pointer.ts';
import type { Params, ProviderBlock } from '../../../model/config/plan.ts';
import { invalid } from '../../../plan/params/param.ts';
import { fromForm } from '../../../plan/value-forms.ts';
import { providerFor } from '../api-block.ts';
import { isAddress } from '../block-values.ts';

const implicitApi = 'url';

export const originOf = (address: unknown): string | undefined =>
  typeof address === 'string' ? /^https:\/\/[^/?#@\\\s]+(?=[/?]|$)/.exec(address)?.[0] : undefined;

export const url = z
  .union([z.string(), fromForm])
  .refine((given) => typeof given === 'string' && !given.includes('${lines.'), {
    error:
      'a URL from another line’s output is not supported, because policy checks hosts before the run: write the host, and pass outputs in `vars`',
  })
  .refine(
    (given) => typeof given !== 'string' || given.includes('${lines.') || originOf(given) !== undefined,
    'expected an https URL without a user',
  )
  .describe(
    'An https URL to call without `api` or credentials. Its host must be in `http_hosts` or `private_hosts`, and cannot come from an output.',
  );

export const pathOfUrl = (address: string): string => address.slice(originOf(address)?.length).replace(/^(?!\/)/, '/');

export const withImplicitApi = (given: Params): Params =>
  valueAt(given, '/request/url') === undefined ? given : { ...given, api: implicitApi };

export function actionProvider(
  blocks: ProviderBlock,
  given: Params,
  variableOf: (name: string) => string | undefined,
): ProviderBlock {
  const address = valueAt(given, '/request/url');
  if (address === undefined) return providerFor(blocks, given, variableOf);
  const base_url = originOf(address);
  if (base_url === undefined || !isAddress(base_url))
    throw invalid('`request.url` must be an https URL with a valid host.');
  return { [implicitApi]: { base_url } };
}
