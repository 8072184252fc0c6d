/** A new stack tool needs its description, its driver and a row in each registry. The product knows nothing else of this one. */
import '../../test/support/tools/tables/add-description.ts';
import { readdirSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { cloned } from '../../functions/cli/checkout/clone.fixture.ts';
import { parseCommandLine } from '../../functions/cli/command-line.ts';
import { execute } from '../../functions/cli/execute.ts';
import { init } from '../../functions/cli/init/init.fixture.ts';
import { createConsole } from '../../functions/cli/output/console.ts';
import { type Drivers, drivers } from '../../functions/tool-job/drivers.ts';
import { answer, putPolicy } from '../../test/support/harness/approvals.ts';
import { commitOf, createHarness } from '../../test/support/harness/harness.ts';
import { runRealJobs } from '../../test/support/harness/real-jobs.ts';
import { stacksPolicy } from '../../test/support/harness/stacks.ts';
import { scratchFolder, writeFiles } from '../../test/support/tools/git/repository.ts';
import { tables } from '../../test/support/tools/tables/description.ts';
import { tablesJob } from '../../test/support/tools/tables/driver.ts';
import { registry } from '../adapters/registry.ts';
import { createRedactor } from '../redact/redactor.ts';
import type { StackTool } from './definition/stack-tool.ts';
import { stackTools } from './stack-tools.ts';

Object.assign(drivers, { tables: tablesJob });

const stack = { 'db/tables.txt': 'orders users' };

test('init writes a line for its stack, and skips the folder that it generates', async () => {
  const { plan } = await init({ ...stack, 'db/.tables/tables.txt': 'copy' });
  expect(parse(plan).changes).toEqual([
    { id: 'db', adapter: 'tables', op: 'schema', environments: ['production'], path: 'db' },
  ]);
});

test('the line that init wrote is planned, and applied once it is approved', async () => {
  const { plan } = await init(stack);
  const [harness, database] = [createHarness('installation', { registry }), scratchFolder()];
  runRealJobs(harness, scratchFolder());
  putPolicy(harness, stacksPolicy({ env: { TABLES_DATABASE: database } }));
  harness.code.commit(commitOf('one'), 'db/tables.txt', stack['db/tables.txt']);
  harness.pull(7, 'one', parse(plan).changes);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();

  const [planned] = (await harness.report(id)).lines;
  expect(planned?.changes.map(({ kind, label }) => `${kind} ${label}`)).toEqual([
    'create table.orders',
    'create table.users',
  ]);
  expect(readdirSync(database)).toEqual([]);

  expect(await answer(harness, await harness.run(id))).toMatchObject({ outcome: 'complete' });
  expect(readdirSync(database)).toEqual(['orders', 'users']);
});

test('drift reads the line with the tool’s own reader', async () => {
  const [clone, database] = [cloned({ ...stack, 'release.plan.yaml': (await init(stack)).plan }), scratchFolder()];
  onTestFinished(clone.remove);
  writeFiles(database, { orders: '' });
  const parsed = parseCommandLine(['drift', '--member', 'db', '--env', 'production', '--fail-on-drift'], '1.0.0');
  if ('text' in parsed) throw new Error(parsed.text);
  const [redactor, stream] = [createRedactor(), { write: () => undefined, isTTY: false, columns: 100 }];
  const { exit, document } = await execute('drift', parsed.invocation, {
    redactor,
    reporter: createConsole({ stdout: stream, stderr: stream, redactor, colour: false }),
    version: '1.0.0',
    cwd: clone.folder,
    environment: { PATH: process.env['PATH'], TABLES_DATABASE: database },
    signal: new AbortController().signal,
    log: () => undefined,
  });
  expect(document['records']).toMatchObject([
    { member: 'db', engine: 'sql', address: 'table.orders', status: 'in-sync' },
    { member: 'db', engine: 'sql', address: 'table.users', status: 'missing' },
  ]);
  expect(exit).toBe(1);
});

test('each description has its program’s name as its key, and a driver', () => {
  for (const [key, { name }] of Object.entries(stackTools)) expect([name, key in drivers]).toEqual([key, true]);
});

// The compiler checks the rest: a tool may say that it lacks a part, but not leave the part out.
const { detection: _detection, ...withoutDetection } = tables;
const { reader: _reader, ...withoutReader } = tables.drift;
void ({ ...withoutDetection, detection: null, drift: { ...withoutReader, reader: null } } satisfies StackTool);
// @ts-expect-error The detection is missing.
void (withoutDetection satisfies StackTool);
// @ts-expect-error The drift reader is missing.
void ({ ...tables, drift: withoutReader } satisfies StackTool);
void ({ tables: tablesJob } satisfies Drivers<{ tables: StackTool }>);
// @ts-expect-error The driver is missing.
void ({ other: tablesJob } satisfies Drivers<{ tables: StackTool }>);
