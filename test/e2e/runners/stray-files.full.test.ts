/** A CI job in whose checkout an earlier step has left a file among those that a command watches. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { digestOf, onStateServer, planFile, startRunners } from './runners.ts';

const { test, server } = onStateServer();

/** @param allowed the line that the rule covers. */
async function released(allowed: string) {
  const { push, run, clone, root } = await startRunners(server());
  const command = { adapter: 'command', op: 'run' };
  const changes = [
    { id: 'warm', ...command, run: `cat pages/* >>${root}/ran`, when_changed: ['pages'] },
    { id: 'other', ...command, run: 'true', when_changed: [] },
  ];
  const rule = `{ name: routine, match: { line: ${allowed} }, then: allow, including: [code] }`;
  push('main', {
    'pages/a': 'home;',
    [planFile]: JSON.stringify({ version: 1, changes }),
    'lockkeeper.yaml': `{ version: 1, environments: { production: { commands: {}, rules: [${rule}] } } }`,
  });
  await run(`approve ${digestOf(await run('apply --env production'))}`);
  async function merge(files: Record<string, string>) {
    push('main', files);
    const folder = clone();
    writeFileSync(join(folder, 'pages/test.log'), 'stray;');
    const { exit, report } = await run('apply --env production', { folder });
    const warnings = report?.warnings
      .filter(({ message }) => message.startsWith('Line warm uses'))
      .map(({ code }) => code);
    return { exit, warnings, ran: readFileSync(join(root, 'ran'), 'utf8') };
  }
  return merge;
}

test('a rule releases the commit’s files, and an unrelated merge then changes nothing', async () => {
  const merge = await released('warm');
  const result = { exit: 0, warnings: ['FILES_LEFT_OUT'], ran: 'home;shop;' };
  expect(await merge({ 'pages/a': 'shop;' })).toEqual(result);
  expect(await merge({ notes: 'unrelated' })).toEqual(result);
});

test('a person is asked about the file if no rule covers its line', async () => {
  const merge = await released('other');
  expect(await merge({ notes: 'unrelated' })).toEqual({ exit: 2, warnings: ['FILES_UNCOMMITTED'], ran: 'home;' });
});
