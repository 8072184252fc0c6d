/** The local backend in a long-lived process. test/e2e/cli-folder.test.ts covers separate processes. */

import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openVault } from '../../../../infra/local/secrets/vault.ts';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { defaultPlanName } from '../../../../shared/model/config/plan.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { ledgerKey } from '../../../../shared/table/keys.ts';
import { receiptsView } from '../../../web-app/views/receipts.ts';
import type { Context } from '../../model/context.ts';
import { createLocalBackend } from './backend.ts';
import { readLock } from './lock/lock-record.ts';
import { createLocalLog } from './state/store.ts';

const plan = 'release.plan.yaml';
const target = { command: 'apply', stateDir: 'state', sim: false, local: false };

async function project(policy = 'version: 1') {
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-backend-'));
  const sim = await startSim();
  onTestFinished(() => sim.stop().then(() => rmSync(cwd, { recursive: true })));
  writeFileSync(
    join(cwd, plan),
    `version: 1\nchanges:\n  - { id: url, adapter: clerk, op: redirect_allow, url: "https://\${ctx.scope}.example.test/" }\n`,
  );
  writeFileSync(join(cwd, 'lockkeeper.yaml'), policy);
  for (const command of [
    'init -q -b main',
    'add lockkeeper.yaml',
    '-c user.name=a -c user.email=a@example.test commit -q --allow-empty -m first',
  ])
    execFileSync('git', command.split(' '), { cwd });
  const [notes, logged]: [string[], string[]] = [[], []];
  const context: Context = {
    cwd,
    environment: { SLACK_API_URL: sim.urls.slack, CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' },
    reader: anyReader,
    reporter: { note: (text) => void notes.push(text), progress: { show: () => undefined, clear: () => undefined } },
    redactor: createRedactor(),
    signal: new AbortController().signal,
    log: (text) => void logged.push(text),
    version: 'test',
  };
  const backend = createLocalBackend(target, context);
  const apply = async (pr: number): Promise<string> =>
    (await backend.run({ intent: 'apply', plan, pr, options: { reconcile: false } })).report.status;
  return {
    sim,
    context,
    backend,
    apply,
    notes,
    logged,
    isLocked: () => readLock(join(cwd, 'state'))?.record.released === false,
  };
}

it('commits the intent before the request, and lets the first caller leave while a later run continues', async () => {
  const { sim, backend, apply, isLocked } = await project();
  sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', hold: true });
  const { applying } = await backend.write('operate', async () => {
    const applying = apply(1);
    await sim.control.untilHeld();
    return { applying };
  });
  const ledger = await backend.readScope({ plan, pr: 1 }, ({ store }, scope) =>
    store.table.get(ledgerKey(scope.key, 'url')),
  );
  expect(JSON.stringify(ledger?.['entries'])).toContain('intent');
  sim.control.release();
  expect([await applying, isLocked()]).toEqual(['complete', false]);
});

it('names the user in the receipts of an apply, a retry and an undo', async () => {
  const { backend } = await project();
  const { report } = await backend.run({ intent: 'apply', plan, pr: 1, options: { reconcile: false } });
  await backend.write('operate', async (writer) => {
    const run = { ...(await writer.waitForRun(report.run)), options: { busy: 'fail', localUser: 'another' } } as const;
    for (const intent of ['retry', 'undo'] as const) await writer.waitForRun(await writer.submit(run, { intent }));
  });
  const { receipts } = await backend.read((state) =>
    receiptsView(state, { plan: defaultPlanName, environment: 'preview', scope: 'pr-1' }),
  );
  expect(receipts.map(({ by }) => by)).toEqual(Array(3).fill(userInfo().username));
});

it('runs overlapping calls, and is not disturbed by one that throws', async () => {
  const { backend, apply, isLocked } = await project();
  const failing = backend
    .write('operate', () => Promise.reject(new Error('refused')))
    .catch((error: Error) => error.message);
  expect(await Promise.all([failing, apply(1), apply(2), apply(3)])).toEqual([
    'refused',
    'complete',
    'complete',
    'complete',
  ]);
  expect([await apply(1), isLocked()]).toEqual(['complete', false]);
});

it('leaves an interrupted apply alone for a read-only caller, and resumes it when a writer joins', async () => {
  const { sim, context, backend } = await project();
  appendFileSync(
    join(context.cwd, plan),
    '  - { id: later, adapter: clerk, op: redirect_allow, url: "https://later.example.test/", depends_on: [url] }\n',
  );
  const request = { intent: 'apply', plan, pr: 1, options: { reconcile: false } } as const;
  const cancel = new AbortController();
  // Progress is cleared just before the workers stop, so the second line stays queued.
  const reporter = {
    ...context.reporter,
    progress: { show: () => undefined, clear: () => void sim.control.release() },
  };
  sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', hold: true });
  const interrupted = createLocalBackend(target, { ...context, reporter, signal: cancel.signal }).run(request);
  await sim.control.untilHeld();
  cancel.abort();
  await expect(interrupted).rejects.toThrow();

  const reader = createLocalBackend(target, { ...context, readOnly: true });
  const { report } = await reader.run({ ...request, intent: 'plan' });
  expect(report.lines).toMatchObject([{ status: 'unchanged' }, { status: 'create' }]);
  expect((await reader.scan({ plan, pr: 1, line: undefined, checkLines: () => undefined })).run.phase).toBe('done');
  expect(sim.writes()).toHaveLength(1);

  const joined = await reader.write('operate', () => backend.run({ ...request, wait: true }));
  expect([joined.report.status, sim.writes().length]).toEqual(['complete', 2]);
  expect(joined.report.warnings).toMatchObject([
    {
      code: 'OTHER_RUN_ENDED',
      message: expect.stringMatching(/ended as complete during this command. It changed `url` and `later`/),
    },
  ]);
});

it.each([
  [1, JSON.stringify({ botToken: 'xoxb-canary-0000000000', signingSecret: 'canary-000000000000000' })],
  [0, 'canary-not-json'],
  [0, ''],
])('posts %i Slack cards for an approval request if secrets.json has %j', async (cards, secret) => {
  const { sim, context, backend, notes, logged } = await project(
    '{ version: 1, environments: { production: { approvers: [{ github: ada }], slack: { channel: C0RELEASES } } } }',
  );
  openVault(join(context.cwd, 'state/secrets.json')).write('secret', 'lockkeeper/slack', secret);
  const { report } = await backend.run({ intent: 'apply', plan, env: 'production', options: { reconcile: false } });
  expect(report.status).toBe('awaiting');
  expect(sim.state().slack?.channels[0]?.messages).toHaveLength(cards);
  expect(JSON.stringify([report, notes, logged])).not.toContain('canary');
});

it('shows only errors of the workers, and masks their log', async () => {
  const { context, notes, logged } = await project();
  context.redactor.register('canary-value');
  const log = createLocalLog(context, context.redactor);
  log.info('swept');
  log.error('canary-value failed', { code: 'INTERNAL', error: new Error('got canary-value') });
  expect(notes).toEqual(['[REDACTED] failed (INTERNAL). Set LOCKKEEPER_DEBUG=1 for details.']);
  expect(logged).toEqual([expect.stringContaining('swept'), expect.stringContaining('got [REDACTED]')]);
});
