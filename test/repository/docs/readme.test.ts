import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { playForLeaks } from '../../scenarios/play-for-leaks.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { openCloud } from '../../support/harness/cloud.ts';
import { textOf, wordCount } from './fences.ts';
import { commandsOf, exampleOf, expectTranscripts } from './transcript.ts';

const page = 'README.md';

/** The README leaves out some details of the run. */
const shorten = (text: string): string =>
  text.replaceAll(
    /^(\d+ unmanaged .*\n| {4}[a-z]+: .*| {2}(Plan|Digest|Expires|Approvers) .*|1 commit .*\n.*\n)\n/gm,
    '',
  );

test('the README has at most 900 words', () => {
  expect(wordCount(page)).toBeLessThanOrEqual(900);
});

test('the README opens with one picture and the two commands', () => {
  const [opening = ''] = textOf(page).split(/^## /m);
  expect(opening.match(/<img |!\[/g)).toHaveLength(1);
  expect(opening.match(/^npm .*/gm)).toEqual(['npm ci && npm start', 'npm ci && npm test']);
});

test('the README shows the real output of its plan', async () => {
  const cloud = await openCloud();
  onTestFinished(() => cloud.stop());
  const [command = ''] = commandsOf(page).flat();
  const scenario = scenarioSchema.parse({
    name: 'The plan in the README migrates a preview and requests approval for production',
    host: 'machine',
    plan: exampleOf(page, 'yaml'),
    policy: parse(exampleOf(page, 'yaml policy')),
    settings: { vercel: { outcome: 'READY' } },
    world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
    steps: [
      { open: 'express-checkout', unheard: true },
      { command: 'apply --pr 1' },
      { main: true, unheard: true },
      { command: command.replace('lockkeeper ', '') },
    ],
  });

  const { leaks, fixture } = await playForLeaks(cloud, scenario, new Map());
  const printed = fixture.printed.filter((text) => text.startsWith('Lockkeeper apply'));
  expect(leaks).toEqual([]);
  expect(fixture.house.runs().map((run) => run.outcome ?? run.phase)).toEqual(['complete', 'awaiting']);
  expectTranscripts(page, [`$ ${command}\n${shorten(printed[1] ?? '')}`]);
});
