import type { ProviderRequest } from './request.ts';

export interface WireBody {
  readonly type: string;
  readonly text: string;
}

type BodyOptions = Pick<ProviderRequest<unknown>, 'body' | 'encoding' | 'contentType'>;

/** Encodes the body as JSON or as a form, where `a: { b: [c] }` becomes `a[b][0]=c`. */
export function encodeBody({ body, encoding = 'json', contentType }: BodyOptions): { readonly body?: WireBody } {
  if (body === undefined) return {};
  if (encoding === 'json') return { body: { type: contentType ?? 'application/json', text: JSON.stringify(body) } };
  return {
    body: {
      type: contentType ?? 'application/x-www-form-urlencoded',
      text: new URLSearchParams(pairs(body)).toString(),
    },
  };
}

function pairs(value: unknown, name = ''): [string, string][] {
  if (typeof value !== 'object' || value === null)
    return name === '' ? [] : [[name, value === null ? '' : String(value)]];
  return Object.entries(value).flatMap(([key, inside]) => pairs(inside, name === '' ? key : `${name}[${key}]`));
}
