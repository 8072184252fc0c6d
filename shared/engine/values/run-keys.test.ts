import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { memoryTable } from '../../../test/support/ports/memory-table.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { absent } from '../../ports/table.ts';
import { createRedactor } from '../../redact/redactor.ts';
import { keysOf, reloadableKeys, ringsOf } from '../../secrets/key-ring.ts';
import { encryptSecretSet } from '../../secrets/secret-set.ts';
import { runSecretsKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { decryptRunSecrets } from './run-secrets.ts';

const keysWith = (digit: string) => keysOf({ fingerprint: 'f'.repeat(64), sealing: digit.repeat(64) }, randomBytes);

it('a worker that read the sealing key before it was replaced opens the secrets of a newer run', async () => {
  let stored = keysWith('a');
  const worker = {
    table: memoryTable().table,
    ids: countingIds(),
    keys: await reloadableKeys(async () => stored),
    redactor: createRedactor(),
  };
  stored = keysWith('b');
  const sealed = encryptSecretSet(stored.sealing, 'run', {
    references: { 'env://A': 'canary-value' },
    failures: {},
    credentials: {},
  });
  await write(worker, runSecretsKey('run'), { put: { sealed, keys: ringsOf(stored) } }, absent);
  expect(await decryptRunSecrets(worker, decodeRun({ id: 'run' }))).toMatchObject({
    references: { 'env://A': 'canary-value' },
  });
});
