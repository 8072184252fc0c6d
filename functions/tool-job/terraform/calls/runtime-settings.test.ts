import { expect, onTestFinished, test, vi } from 'vitest';
import { withRuntimeSettings } from './runtime-settings.ts';

const settingsOf = (command: string, own = {}) => withRuntimeSettings([command], own, async (settings) => settings);

test('providers get a larger heap only while each running command has 2 GiB, with 2 GiB to spare', async () => {
  const spy = vi.spyOn(process, 'availableMemory').mockReturnValue(5 * 1024 ** 3);
  onTestFinished(() => spy.mockRestore());
  const larger = { GOGC: '400', GOMEMLIMIT: '2GiB' };
  expect(await Promise.all([settingsOf('plan'), settingsOf('apply'), settingsOf('init')])).toEqual([
    larger,
    {},
    { GOGC: '400' },
  ]);
  expect(await settingsOf('show')).toEqual(larger);
});

test.each(['GOGC', 'GOMEMLIMIT'])('the policy’s %s turns that off', async (name) => {
  expect([await settingsOf('plan', { [name]: '1' }), await settingsOf('init', { [name]: '1' })]).toEqual([{}, {}]);
});
