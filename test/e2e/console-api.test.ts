import { afterAll, beforeAll, expect, test } from 'vitest';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';

let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness({ console: true });
});
afterAll(() => harness.stop());

test('the console serves the web app from an origin that has no webhook', async () => {
  const script = await fetch(`${harness.consoleUrl}app.js`);
  expect(script.headers.get('content-type')).toContain('text/javascript');
  expect(await script.text()).toContain('Lockkeeper');
  expect(new URL(String(harness.consoleUrl)).hostname).not.toBe(new URL(harness.webhookUrl).hostname);
  expect((await fetch(`${harness.emulator.httpUrl}/app.js`)).status).toBe(404);
});

test('the controller and the console know its address', () => {
  for (const entry of ['run-controller', 'console'])
    expect(harness.emulator.functionEnvironment(entry)['CONSOLE_URL']).toBe(harness.consoleUrl);
});
