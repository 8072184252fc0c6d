import { afterEach, expect, test } from 'vitest';
import { entries } from '../bundle.ts';
import { awsTiming } from '../constructs/timing.ts';
import { synthesizeTemplate } from '../template.ts';
import { type Emulator, startEmulator } from './emulator.ts';

let emulator: Emulator | undefined;
afterEach(() => emulator?.stop());

test('the production template starts locally and routes webhooks to its function', async () => {
  const answering = async () => async () => ({ statusCode: 202, body: process.env['AWS_LAMBDA_FUNCTION_NAME'] });
  emulator = await startEmulator({
    template: synthesizeTemplate({ timing: awsTiming }),
    handlers: Object.fromEntries(entries.map((entry) => [entry, answering])),
  });
  expect(emulator.outputs['WebhookUrl']).toMatch(emulator.httpUrl);
  const response = await fetch(emulator.outputs['WebhookUrl'] ?? '', { method: 'POST', body: '{}' });
  expect(response.status).toBe(202);
  expect(await response.text()).toBe(emulator.functionEnvironment('github-webhook')['AWS_LAMBDA_FUNCTION_NAME']);
});
