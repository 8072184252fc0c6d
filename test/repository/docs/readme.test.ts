import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { playForLeaks } from '../../scenarios/play-for-leaks.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { openCloud } from '../../support/harness/cloud.ts';
import { commandsOf, exampleOf, expectTranscripts } from './transcript.ts';

const page = 'README.md';

/** The README leaves out the preview's fields, and details of both runs. */
const shorten = (text: string, isPreview: boolean): string =>
  text
    .replaceAll(/^(\d+ unmanaged .*\n| {4}[a-z]+: .*| {2}(Plan|Digest|Expires|Approver) .*| {2}Commits .*\n.*)\n/gm, '')
    .replaceAll(/^ {8}.*\n/gm, (field) => (isPreview ? '' : field));

test('the README shows the real output of its plan', async () => {
  const cloud = await openCloud();
  onTestFinished(() => cloud.stop());
  const commands = commandsOf(page).flat();
  const [preview, production] = commands.map((command) => command.replace('lockkeeper ', ''));
  const scenario = scenarioSchema.parse({
    name: 'The plan in the README migrates a preview and requests approval for production',
    host: 'machine',
    plan: exampleOf(page, 'yaml'),
    policy: parse(exampleOf(page, 'yaml policy')),
    settings: { vercel: { outcome: 'READY' } },
    world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
    steps: [
      { open: 'express-checkout', unheard: true },
      { command: preview },
      { main: true, unheard: true },
      { command: production },
    ],
  });

  const { leaks, fixture } = await playForLeaks(cloud, scenario, new Map());
  const printed = fixture.printed.filter((text) => text.startsWith('Lockkeeper apply'));
  expect(leaks).toEqual([]);
  expect(fixture.house.runs().map((run) => run.outcome ?? run.phase)).toEqual(['complete', 'awaiting']);
  expectTranscripts(
    page,
    commands.map((command, index) => `$ ${command}\n${shorten(printed[index] ?? '', index === 0)}`),
  );
});
