import { expect, it } from 'vitest';
import { registry } from '../../shared/adapters/registry.ts';
import type { RunStatus } from '../../shared/model/run/report.ts';
import { statusStyles } from '../../shared/render/text/labels.ts';
import type { Expectation } from './expectation.ts';
import { scenarioFiles, scenarioIn } from './run-files.ts';

/** One scenario per run status. The type makes the list exhaustive. */
const ofRuns: Readonly<Record<RunStatus, string>> = {
  complete: 'approval/approve-and-apply.yaml',
  partial: 'values/text.yaml',
  awaiting: 'policy/staging-protected.yaml',
  failed: 'order/none-starts-after-a-failure.yaml',
  rejected: 'approval/rejected.yaml',
  expired: 'approval/expired.yaml',
  cancelled: 'decisions/cancelled-while-awaiting.yaml',
  superseded: 'events/superseded.yaml',
  stale: 'events/older-commit-of-a-branch.yaml',
  skipped: 'previews/label.yaml',
  'fenced-out': 'leases/taken-over-mid-write.yaml',
};

const expectationsOf = (file: string): Expectation[] =>
  scenarioIn(file)
    .steps.flatMap((step) => [step, ...(step.meanwhile?.do ?? [])])
    .flatMap(({ expect: expected }) => expected ?? []);

/** Includes the expectations of `meanwhile` steps. */
const expectations: readonly Expectation[] = scenarioFiles().flatMap(expectationsOf);

it.each(Object.entries(ofRuns))('run status %s is covered by %s', (status, file) => {
  const ended = expectationsOf(file).flatMap((expected) => [...(expected.runs ?? []), expected.status]);
  expect(ended).toContain(status);
});

/** Only one-time actions have the line status `run`. */
const hasActions = registry
  .adapters()
  .some((adapter) => registry.ops(adapter).some((op) => registry.find(adapter, op)?.action !== undefined));

it('expects every status that a line can have', () => {
  const expected = new Set(
    expectations.flatMap(({ lines = {} }) =>
      Object.values(lines).map((line) => (typeof line === 'string' ? line : line.status)),
    ),
  );
  expect(
    Object.keys(statusStyles).filter((status) => !expected.has(status) && (status !== 'run' || hasActions)),
  ).toEqual([]);
});
