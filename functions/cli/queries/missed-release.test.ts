import { expect, it } from 'vitest';
import { createDatabase } from '../../../shared/platform/sqlite/database.ts';
import { absent } from '../../../shared/ports/table.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { headKey, scopeKey, scopePath } from '../../../shared/table/keys.ts';
import { createLocalStore } from '../backends/local/state/store.ts';
import type { LocatedScope } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import { checkRelease } from './missed-release.ts';

const address = { repository: '6', plan: 'main', environment: 'production', scope: 'main' };
const scope = { key: scopeKey(address), path: scopePath(address), repository: { id: '6' } } as LocatedScope;
const context = { environment: {}, redactor: createRedactor(), log: () => undefined } as unknown as Context;
const at = '2026-01-01T00:00:00.000Z';
const live = { run: 'run', commit: 'a', at, plan: { path: 'release.plan.yaml' }, lines: {} };

it.each([
  ['warns of a branch that was reset to an earlier release', {}, { is: 'left', why: 'commit b has replaced it' }],
  ['accepts that reset after a rollback to the same commit', { live }, { is: 'planned' }],
])('%s', async (_name, last, expected) => {
  const store = createLocalStore(createDatabase(':memory:'), context);
  const history = [
    { sha: 'a', at },
    { sha: 'b', at, ...last },
  ];
  await store.table.write(headKey(scope.key), { put: { format: 1, version: '1', fence: 1, history } }, absent);
  expect(await checkRelease(store, scope, 'a')).toMatchObject(expected);
});
