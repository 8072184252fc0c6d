import { expect, test } from 'vitest';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { withJointAdoption } from './joint-adoption.ts';

const blocked = (id: string) => ({
  id,
  adapter: 'helm',
  status: 'blocked',
  problem: { code: 'ADOPT_REQUIRED', hint: 'single', details: { line: id } },
});

test.each([
  [[blocked('a')], {}, 'single'],
  [[blocked('a'), blocked('b')], {}, '`adopt: true` on `a` and `b`'],
  [[blocked('a'), { id: 'b', adapter: 'helm', status: 'update' }], { adopt: 'b' }, '`adopt: true` on `a` and `b`'],
])('the adopt command is advised only if no other line would block it (%#)', (lines, options, hint) => {
  const run = { settings: { protects: ['production'] }, request: { options } } as unknown as Run;
  expect(withJointAdoption({ lines } as unknown as RunReport, run).lines[0]?.problem?.hint).toContain(hint);
});
