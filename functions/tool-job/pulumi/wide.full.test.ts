import { expect, it } from 'vitest';
import { openPulumiFixture } from './driver.fixture.ts';

it('a saved plan over 16 MB is compressed, and applied', async () => {
  const fixture = openPulumiFixture();
  const count = 24;
  const bucket = (at: number) => ({
    type: 'aws:s3/bucket:Bucket',
    properties: { key: `${at}${'x'.repeat(18e6 / count)}` },
  });
  fixture.program({ resources: Object.fromEntries(Array.from({ length: count }, (_, at) => [`b${at}`, bucket(at)])) });
  const plan = await fixture.plan();
  const saved = Buffer.from(plan.saved?.bytes ?? '', 'base64');
  expect(saved.subarray(0, 2).toString('hex')).toBe('1f8b');
  const { changes, differs } = await fixture.apply(plan);
  expect([changes.length, differs]).toEqual([count, []]);
});
