import { expect, test } from 'vitest';
import type { CommandContext } from '../records/context.ts';
import { historyFinding } from './history-finding.ts';
import type { CurrentInputs } from './inputs.ts';

test.each([
  [undefined, 'branch:preview/pr-3', 'warn'],
  ['adopted', 'branch:preview/pr-3', 'warn'],
  ['adopted', 'branch:shop', undefined],
  ['lockkeeper', 'branch:preview/pr-3', undefined],
])('a first migration warns only on a preview that another state created: %s, %s', (createdBy, key, action) => {
  const job = {
    run: { scope: 'pr-3', pullRequest: 3, branch: 'feat' },
    line: { spec: { kind: 'command', settings: { history: {} } } },
  };
  const current = {
    databases: [{ isUsed: true, entries: createdBy ? [{ createdBy }] : [], result: { changes: [{ key }] } }],
  };
  expect(historyFinding(job as CommandContext, current as unknown as CurrentInputs)?.do).toBe(action);
});
