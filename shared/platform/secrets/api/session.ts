import type { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import type { z } from 'zod';
import { parseNumbersAsText } from '../../../json/exact-json.ts';

/** The message is a clause for `Resolution.why`. It never quotes a response or a setting's value. */
export class LookupFailed extends Error {
  /** The HTTP status, if the store refused the request. */
  readonly status: number | undefined;
  /** Tests the body of the refusal, which stays out of the error because it could quote a credential. */
  readonly responseMatches: (pattern: RegExp) => boolean;

  constructor(message: string, status?: number, response = '') {
    super(message);
    this.status = status;
    this.responseMatches = (pattern) => pattern.test(response);
  }
}

/** The configuration of any AWS client: it has the region, and a signer with the process's credentials. */
export type AwsSigner = Pick<SecretsManagerClient['config'], 'region' | 'signer'>;

/** What a store's client can use during one lookup. Methods throw LookupFailed. */
export interface Session {
  /** Reads a required setting and registers it with the redactor. */
  credential(name: string): Promise<string>;
  /** Reads a required server URL, without a trailing slash. */
  server(name: string): Promise<string>;
  optional(name: string): Promise<string | undefined>;
  /** Registers a derived credential with the redactor and returns it. */
  protect(value: string): string;
  /** Returns the protected access token that this environment's lookups in the store share. Calls `request` if there is none yet. */
  accessToken(request: () => Promise<string>): Promise<string>;
  json<T>(url: string, schema: z.ZodType<T>, request: RequestInit): Promise<T>;
  now(): number;
  /** Signs as the installation's AWS role. Absent in local runs. */
  readonly aws: AwsSigner | undefined;
}

/** Replaces the general reason for an HTTP status with the store's own. */
export const explain =
  (reasons: Readonly<Record<number, string | undefined>>) =>
  (error: unknown): never => {
    const status = error instanceof LookupFailed ? error.status : undefined;
    throw status && reasons[status] ? new LookupFailed(`${reasons[status]} (HTTP ${status})`, status) : error;
  };

/** Numbers arrive as text. Discards parser errors, which could quote a secret. */
export function parseJson<T>(text: string, schema: z.ZodType<T>): T | undefined {
  try {
    return schema.parse(parseNumbersAsText(text));
  } catch {
    return undefined;
  }
}
