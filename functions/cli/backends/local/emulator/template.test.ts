import { expect, it } from 'vitest';
import { localTiming } from '../../../../../infra/constructs/timing.ts';
import { synthesizeTemplate } from '../../../../../infra/template.ts';
import { withConcurrency, withoutWorkers } from './template.ts';

const template = synthesizeTemplate({ timing: localTiming }) as Parameters<typeof withConcurrency>[0];

/** Properties of every queue mapping, by the entry of its function. */
function mappings({ Resources }: typeof template) {
  const entryOf = (reference: unknown) => Resources[(reference as { Ref: string }).Ref]?.Metadata?.['lockkeeper:entry'];
  const found = Object.values(Resources).filter(({ Type }) => Type === 'AWS::Lambda::EventSourceMapping');
  return found.map(
    ({ Properties = {} }) => ({ entry: entryOf(Properties['FunctionName']), ...Properties }) as { entry: string; Enabled?: boolean; ScalingConfig: unknown },
  );
}

it('changes only the line worker’s concurrency', () => {
  const [before, after] = [mappings(template), mappings(withConcurrency(template, 1))];
  expect(after.filter(({ entry }) => entry === 'line-worker').map(({ ScalingConfig }) => ScalingConfig)).toEqual([{ MaximumConcurrency: 1 }]);
  expect(after.filter(({ entry }) => entry !== 'line-worker')).toEqual(before.filter(({ entry }) => entry !== 'line-worker'));
});

it('disables all queue consumers for read-only commands', () => {
  const off = mappings(withoutWorkers(template));
  expect(off).toHaveLength(4);
  for (const { Enabled } of off) expect(Enabled).toBe(false);
});
