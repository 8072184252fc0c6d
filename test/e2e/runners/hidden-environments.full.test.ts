/** What each database role is told about the other's environments. */

import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { expect } from 'vitest';
import { parseCommandLine } from '../../../functions/cli/command-line.ts';
import { execute } from '../../../functions/cli/execute.ts';
import { createPages } from '../../../functions/cli/mcp/pages.ts';
import { callTool } from '../../../functions/cli/mcp/server.ts';
import type { ToolName } from '../../../functions/cli/mcp/tools.ts';
import type { FrontEndContext } from '../../../functions/cli/model/context.ts';
import type { Invocation } from '../../../functions/cli/model/input.ts';
import type { Screen } from '../../../functions/queries/result.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import type { RoleSide } from '../../../shared/table/side.ts';
import { uiClient } from '../../support/ui/client.ts';
import { failureOf, rolesOf } from './roles.ts';
import { digestOf, onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer();
const screen: Screen = { paint: (_tone, text) => text, colour: false, width: 100 };
const note = (names: string): string => `Not shown, because the other database role has the state: ${names}.`;
const parse = (line: string): Invocation =>
  (parseCommandLine(line.split(' '), 'test') as { invocation: Invocation }).invocation;

/** Each role has applied the plan once. */
async function released() {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf().replace('"preview",', '"preview","staging",') });
  const roles = rolesOf(runners);
  await roles.init();
  const folder = runners.clone();
  const as = (side: RoleSide, line: string) => runners.run(line, { folder, variables: roles.secretsOf(side) });
  const staging = await as('preview', 'apply --env staging');
  const request = await as('production', 'apply --env production');
  await as('production', `approve ${digestOf(request)}`);
  const printed: string[] = [];
  const contextOf = (side: RoleSide): FrontEndContext => ({
    reader: anyReader,
    cwd: folder,
    environment: { PATH: process.env['PATH'], LOCKKEEPER_CTX_BRANCH: 'main', ...roles.secretsOf(side) },
    reporter: { note: () => undefined, progress: { show: () => undefined, clear: () => undefined } },
    redactor: createRedactor(),
    signal: new AbortController().signal,
    log: () => undefined,
    version: 'test',
    stdout: { write: (text: string) => void printed.push(text) } as never,
    execute: execute as FrontEndContext['execute'],
    parse: (argv) => parse(argv.join(' ')),
  });
  const start = (side: RoleSide, line: string) => runners.start(line, { folder, variables: roles.secretsOf(side) });
  return { as, start, contextOf, printed, staging, request };
}

test('a list names what its role leaves out, and fails if --env selects that', async () => {
  const { as, contextOf, printed } = await released();
  const exported = (side: RoleSide, flags = '') =>
    execute('receipt', parse(`run receipt --export jsonl${flags}`) as never, contextOf(side));
  for (const [side, own, other, hidden] of [
    ['preview', 'staging', 'production', ['production']],
    ['production', 'production', 'staging', ['preview', 'staging']],
  ] as const) {
    const list = await as(side, 'run list');
    expect(list).toMatchObject({ exit: 0, document: { runs: [{ environment: own }], hidden } });
    expect(list.text(screen)).toContain(note(hidden.join(', ')));
    expect((await as(side, `run list --env ${own}`)).text(screen)).not.toContain('Not shown');
    expect((await as(side, 'exec --log')).text(screen)).toContain(note(hidden.join(', ')));

    printed.length = 0;
    expect(await failureOf(exported(side, ` --env ${other}`))).toMatchObject({ code: 'STATE_ROLE' });
    expect(printed).toEqual([]);
    const trail = await exported(side);
    expect([trail.exit, trail.diagnostics?.(screen).notes]).toEqual([
      0,
      [note(hidden.join(', ')), 'Exported 1 record.'],
    ]);
    expect(JSON.parse(printed.join(''))).toMatchObject({ environment: own });

    for (const line of [
      'run list',
      'status',
      'status --history',
      'show',
      'run receipt',
      'exec --log',
      'state recover',
      'drift',
      'drift --read state',
      'drift --all-plans',
    ])
      expect(await failureOf(as(side, `${line} --env ${other}`)), line).toMatchObject({ code: 'STATE_ROLE' });
  }
  expect(await as('preview', 'status --plan main')).toMatchObject({ exit: 0, document: { hidden: ['production'] } });
});

test('a run or digest that is not found may be the other role’s', async () => {
  const { as, staging, request } = await released();
  const [run, digest] = [request.report?.run, digestOf(request)];
  for (const line of [
    `run log ${run}`,
    `run receipt ${run}`,
    `run output ${run} db`,
    `show ${digest}`,
    `run diff ${digest} ${digest}`,
    `approve ${digest}`,
  ])
    expect((await failureOf(as('preview', line)))?.hint, line).toContain('use the production role’s secret');
  expect((await failureOf(as('production', `run log ${staging.report?.run}`)))?.hint).toContain(
    'use the preview role’s secret',
  );
  expect((await failureOf(as('production', `state unsaved ${run} db -o state`)))?.hint).not.toContain('role');
});

test('an agent and the console are told the same', async () => {
  const { contextOf, start } = await released();
  const state = { launch: parse('tools mcp'), context: contextOf('preview'), pages: createPages() };
  const call = async (tool: ToolName, args = {}) =>
    (await callTool({ tool, args, signal: state.context.signal, sendProgress: async () => undefined }, state))
      .structuredContent;
  for (const tool of ['runs', 'status'] as const)
    expect(await call(tool)).toMatchObject({ ok: true, hidden: ['production'] });
  for (const tool of ['status', 'show', 'receipt', 'drift'] as const)
    expect(await call(tool, { env: 'production' })).toMatchObject({ ok: false, error: { code: 'STATE_ROLE' } });

  const [output] = await once(start('preview', 'ui').child.stdout as Readable, 'data');
  const client = uiClient(JSON.parse(String(output)).url);
  expect(await client.get('session')).toMatchObject({ notes: [note('production')] });
  expect(await client.get('overview')).toMatchObject({
    environments: ['preview', 'staging'],
    releases: [{ title: 'staging' }],
  });
});
