import { z } from 'zod';

export const matching = (pattern: RegExp, error: string) => z.string().regex(pattern, { error, abort: true });

export const variable = matching(/^[A-Za-z_][A-Za-z0-9_]*$/, 'expected a variable name, such as `API_TOKEN`');
export const credentialVariable = matching(
  /^[A-Za-z_][A-Za-z0-9_]*$/,
  'expected a variable name such as `API_TOKEN`, not the credential itself',
).refine(
  (name) => /(TOKEN|SECRET|PASSWORD|PASSWD|_KEY|APIKEY)$/i.test(name),
  'a credential variable name must end with `TOKEN`, `SECRET`, `PASSWORD`, `PASSWD`, `_KEY` or `APIKEY`',
);

/** Headers that the HTTP client sets or that control the connection. */
const reservedHeaders =
  /^(accept-encoding|connection|content-length|content-type|cookie|expect|host|keep-alive|te|trailer|transfer-encoding|upgrade)$/i;
export const headerName = matching(
  /^[A-Za-z0-9!#$%&'*+.^_|~-]+$/,
  'expected a header name, such as `X-Api-Key`',
).refine(
  (name) => !reservedHeaders.test(name) && !/^proxy-/i.test(name),
  'this header is reserved by Lockkeeper: remove it',
);
export const plainHeader = headerName.refine(
  (name) => !/(authorization|token|secret|password|api-?key)$/i.test(name),
  'this header carries a credential: configure it under `auth` instead',
);

export const address = z
  .string()
  .refine(
    isAddress,
    'expected an http or https URL without a user, query or fragment, such as `https://api.example.com/v1`',
  );

export function isAddress(text: string): boolean {
  const url = URL.parse(text);
  return url !== null && /^https?:$/.test(url.protocol) && !url.username && !url.password && !/[?#@]/.test(text);
}

export const urlVariable = matching(/^[A-Za-z_][A-Za-z0-9_]*_URL$/, 'expected a variable name ending in `_URL`');
