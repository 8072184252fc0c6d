import { fileURLToPath } from 'node:url';
import { codeHash } from '../../../shared/platform/aws/code-hash.ts';

/** Hashes the Lambda bundles that belong to this CLI, in the package or in the checkout's dist/. */
export function localCodeHash(): string | undefined {
  const places = ['../functions', '../../../dist/functions'].map((place) =>
    fileURLToPath(new URL(place, import.meta.url)),
  );
  return places.map(codeHash).find((hash) => hash !== undefined);
}
