import { expect, test } from 'vitest';
import { stackKeys as keys } from '../../../test/support/ports/test-keys.ts';
import { originalContext } from '../../model/kinds/resource.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { createRedactor } from '../../redact/redactor.ts';
import { encrypt } from '../../secrets/encryption.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { decryptOriginal } from './original-value.ts';

test('an original value in an unknown format is refused, and is not quoted', () => {
  const entry = { adapter: 'example', account: {}, key: 'thing:x', label: 'thing x' } as Entry;
  const sealed = encrypt(keys.sealing, JSON.stringify({ value: 'CANARY' }), originalContext(entry));
  const original = { id: 'id-1', of: fingerprint(keys.fingerprint, 'hash'), sealed };
  expect(() => decryptOriginal({ keys, redactor: createRedactor() }, entry, original)).toThrow(
    /^Cannot read the original value of thing x: it was encrypted by another version of Lockkeeper\.$/,
  );
});
