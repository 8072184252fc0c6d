/** What the console's answers have in common, on loopback and on an installation. */
import type { Problem } from '../../shared/errors/error.ts';
import { exemptFields } from '../../shared/redact/exempt-fields.ts';
import type { Redactor } from '../../shared/redact/redactor.ts';
import { printable } from '../queries/tool-text.ts';

export interface Reply {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
}

export const securityHeaders = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};

const errorStatuses: Readonly<Record<string, number>> = { USAGE: 400, NOT_FOUND: 404, INTERNAL: 500 };

export const errorStatus = ({ code }: Problem): number => errorStatuses[code] ?? 422;

/** Masks secrets and escapes invisible characters in every string. Views never use user text as a key. */
export function maskedJson(status: number, view: unknown, redactor: Redactor): Reply {
  const mask = (key: string, value: unknown): unknown =>
    typeof value === 'string' ? printable(exemptFields.has(key) ? value : redactor.mask(value)) : value;
  return { status, type: 'application/json', body: JSON.stringify(view, mask) };
}
