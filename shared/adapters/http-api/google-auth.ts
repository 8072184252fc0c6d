/** `auth: { google_key_env }`: exchanges a service account key for access tokens. */
import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { CredentialSpec } from '../../http/credential.ts';
import { tryParseJson } from '../../json/json-value.ts';
import { sha256 } from '../../json/sha256.ts';
import type { TokenRequest } from '../../model/op/call.ts';
import { assertionGrant, googleTokenUrl, serviceAccountKey, signAssertion } from '../../secrets/google-key.ts';
import { credentialVariable } from './block-values.ts';

export const googleAuth = z.strictObject({ google_key_env: credentialVariable });

interface Block {
  readonly base_url: string;
  readonly auth?: unknown;
}

const keyVariable = ({ auth }: Block): string | undefined => googleAuth.safeParse(auth).data?.google_key_env;

/** A token has all of the account's roles, so no other host may receive it. */
export function requireGoogleHost(block: Block, context: z.RefinementCtx): void {
  if (keyVariable(block) === undefined || URL.parse(block.base_url)?.host.endsWith('.googleapis.com')) return;
  const message = '`google_key_env` works only for hosts under googleapis.com: change `base_url` or `auth`';
  context.addIssue({ code: 'custom', path: ['base_url'], message });
}

/** The part of a connection that signs in. Empty if the block has another kind of `auth`. */
export function googleToken(block: Block, credential: (spec: CredentialSpec) => string): { token?: TokenRequest } {
  const variable = keyVariable(block);
  if (variable === undefined) return {};
  const text = credential({ variable, format: 'document' });
  const sign = (now: number, protect: (secret: string) => void): string => {
    // `--sim` replaces every credential with such a word.
    if (text.startsWith('simulated-')) return 'simulated';
    const key = serviceAccountKey.safeParse(tryParseJson(text.trim())).data;
    const assertion = key && signAssertion(key, now, protect);
    if (assertion !== undefined) return assertion;
    throw new LockkeeperError({
      code: 'PROVIDER_AUTH',
      message: `${variable} is not a Google service account key. Store the unchanged content of the JSON key file, not its path.`,
      details: { variable },
    });
  };
  return {
    token: { url: googleTokenUrl, form: { grant_type: assertionGrant }, assertion: { keyHash: sha256(text), sign } },
  };
}
