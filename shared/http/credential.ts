import { LockkeeperError } from '../errors/error.ts';

/** A credential variable that an adapter needs. `createAt` tells users where to create the credential. */
export interface CredentialSpec {
  readonly variable: string;
  readonly createAt?: string;
  /** A document, such as a key file, never goes into a header and may contain whitespace. Default: `token`. */
  readonly format?: 'token' | 'document';
}

/**
 * @param withoutScheme removes a scheme that may be stored in front of a token, with its space.
 * @throws LockkeeperError PROVIDER_AUTH if the credential is missing, blank or not valid in a header. The error never includes the value.
 */
export function requireCredential(
  spec: CredentialSpec,
  values: Readonly<Record<string, string>>,
  line: string,
  withoutScheme: (token: string) => string = (token) => token,
): string {
  const value = Object.hasOwn(values, spec.variable) ? values[spec.variable] : undefined;
  if (value === undefined || value.trim() === '') throw credentialError(spec, line, 'is not set');
  // Usually a newline pasted with the token. Caught here because fetch's own error would quote the header.
  if (spec.format !== 'document' && !/^[\x21-\x7e]+$/.test(withoutScheme(value)))
    throw credentialError(spec, line, 'contains whitespace or other invalid characters');
  return value;
}

export const credentialHint = ({ variable, createAt }: CredentialSpec): string =>
  createAt === undefined ? `Store it as ${variable} in this environment's secrets.` : `Create one at ${createAt}.`;

function credentialError(spec: CredentialSpec, line: string, what: string): LockkeeperError {
  return new LockkeeperError({
    code: 'PROVIDER_AUTH',
    message: `Line \`${line}\` needs ${spec.variable}, which ${what}. ${credentialHint(spec)}`,
    details: { variable: spec.variable, line },
  });
}
