/** Notifications of the emulated installation, at a real receiver. */
import { expect, it, onTestFinished } from 'vitest';
import { cloned } from '../../functions/cli/checkout/clone.fixture.ts';
import { notifyFindings } from '../../functions/cli/doctor/notifications.ts';
import type { Context } from '../../functions/cli/model/context.ts';
import { roleOf } from '../../functions/demo/actions/plans.ts';
import { everyItem } from '../../functions/demo/harness/stored.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { signedIn } from '../contract/signed-in.ts';
import { entryFor, hookSecrets } from '../support/harness/notifications.ts';
import { startReceiver } from '../support/receiver.ts';
import { db, openAndRun, planOf } from './harness/actions.ts';
import { withStack } from './harness/cloudformation.ts';
import { openEmulatorHarness } from './harness/harness.ts';

it('sends a signed event once, and a test for doctor, with the roles of a deployment', async () => {
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const secrets = Object.entries(hookSecrets()).map(([name, value]) => [`lockkeeper/production/${name}`, value]);
  const harness = await openEmulatorHarness({
    environment: { NOTIFY_API_URL: receiver.url },
    secrets: Object.fromEntries(secrets),
  });
  onTestFinished(() => harness.stop());
  const preview = { approvers: [{ github: 'robin', aws: roleOf('robin') }] };
  const policy = JSON.stringify({ version: 1, notify: [entryFor('webhook')], environments: { preview } });
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': policy } });
  const { run } = await openAndRun(harness, 'feat', planOf(db('feat')));
  await harness.emulator.idle({ ignoreDelayed: true });
  expect(receiver.events).toMatchObject([{ type: 'run.settled', data: { run: run.id, status: 'complete' } }]);

  const clone = cloned({ 'lockkeeper.yaml': policy });
  onTestFinished(clone.remove);
  const context = {
    cwd: clone.folder,
    environment: await signedIn(harness, 'robin'),
    reporter: { note: () => undefined, progress: { show: () => undefined, clear: () => undefined } },
    redactor: createRedactor(),
    signal: new AbortController().signal,
  } as unknown as Context;
  const input = { installation: 'Lockkeeper', sendTest: true, sim: false, local: false, stateDir: '.lockkeeper' };
  expect(await withStack(harness.emulator, () => notifyFindings(input, context))).toEqual([
    { check: 'notify webhook env://HOOK_webhook', ok: true, says: 'accepted the test' },
    { check: 'undelivered notifications', ok: true, says: 'none in 7 days' },
  ]);
  expect(receiver.events.map(({ type }) => type)).toEqual(['run.settled', 'notification.test']);
  expect(JSON.stringify([await everyItem(harness), harness.logs.lines])).not.toMatch(/canary-(host|path)|whsec_/);
});
