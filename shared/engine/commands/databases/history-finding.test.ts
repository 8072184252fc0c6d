import { expect, test } from 'vitest';
import { migrationsChanged } from '../../../model/ledger/migration-record.ts';
import type { CommandContext } from '../records/context.ts';
import { historyFinding } from './history-finding.ts';
import type { CurrentInputs } from './inputs.ts';

const uses = 'Neon branch shop, owned by pr-6 (preview, plan web)';

function refusalOnSharedDatabase(message: string): string | undefined {
  const history = { ranOn: { resources: {} }, onSameDatabase: migrationsChanged('refuse', message, '') };
  const job = { line: { spec: { kind: 'command', settings: { history } } } } as unknown as CommandContext;
  const databases = [{ isUsed: true, marks: [], entries: [], result: { notes: { uses } } }];
  return historyFinding(job, { databases, inputs: {} } as unknown as CurrentInputs)?.problem.message;
}

test('a refusal names the owner of a shared database', () => {
  expect(refusalOnSharedDatabase('Edited.')).toBe(`Edited. It cannot rebuild ${uses}.`);
});
