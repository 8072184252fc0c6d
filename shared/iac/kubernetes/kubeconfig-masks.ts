import { isMap, type Json, tryParseJson } from '../../json/json-value.ts';
import { listAt, textAt } from './object.ts';

/**
 * What a job masks for one secret. It masks every string inside a JSON secret, which for a kubeconfig would be
 * `Config`, `v1` and namespaces. So it gets the credentials, and the text without the brace that makes it JSON.
 */
export function masksFor(secret: string): string[] {
  const config = tryParseJson(secret) as Json;
  if (!isMap(config) || !('clusters' in config && 'users' in config)) return [secret];
  const credentials = listAt(config, 'users').flatMap((user) =>
    ['token', 'password', 'client-key-data'].flatMap((name) => textAt(user, 'user', name) ?? []),
  );
  return [secret.trim().slice(1), ...credentials];
}
