import { expect, it } from 'vitest';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import type { ScenarioFixture } from '../fixture.ts';
import { wrongAdvice } from './check.ts';
import { asRead, suggestionsIn } from './suggestions.ts';

const run = decodeRun({
  id: '5d41402abc4b2a76',
  environment: 'production',
  scope: 'main',
  plan: { name: 'data', path: 'data.yaml' },
});
const fixture = { scenario: { host: 'installation' }, house: { runs: () => [run] } } as unknown as ScenarioFixture;

function faultsOf(command: string): string[] {
  const text = `Run \`${command}\`.`;
  return wrongAdvice(fixture, {
    channel: 'comment',
    text,
    suggestions: suggestionsIn(text),
    run,
    pull: { number: 4, open: false, merged: false },
  });
}

it.each([
  ['lockkeeper accept db --env production --branch main --plan data.yaml --stack lockkeeper', 'is refused'],
  ['lockkeeper retry <run> --stack lockkeeper', 'leaves <run> to the reader'],
  ['lockkeeper retry 5d41402abc4b', 'uses local state'],
  ['lockkeeper retry 0123456789ab --stack lockkeeper', 'names no run'],
  [
    'lockkeeper prune db --env production --plan data.yaml --stack lockkeeper',
    'selects production/branch-some-other-branch',
  ],
  ['lockkeeper prune db --branch main --plan data.yaml --stack lockkeeper', 'selects preview/main'],
  ['lockkeeper prune db --env production --branch main --stack lockkeeper', 'selects the default plan'],
  ['lockkeeper prune db --env prod…', 'was shortened'],
  ['/lockkeeper prune db', 'is refused on a closed pull request'],
  ['/lockkeeper prune db --branch main', 'is not understood'],
])('finds the fault of `%s`', (command, fault) => {
  expect(faultsOf(command)).toEqual([expect.stringContaining(fault)]);
});

it.each([
  'lockkeeper prune db --env production --branch main --plan data.yaml --stack lockkeeper',
  '/lockkeeper retry 5d41402abc4b',
])('accepts `%s`', (command) => {
  expect(faultsOf(command)).toEqual([]);
});

it('reads commands from Markdown and from terminal rows, with their conditions', () => {
  const text = `${asRead('Fix it, then run <code>lockkeeper adopt &#39;a b&#39;</code>. Run `lockkeeper prune db` to remove it.')}\n  Approve   lockkeeper approve 3f2a`;
  expect(suggestionsIn(text)).toMatchObject([
    { argv: ['adopt', 'a b'], conditional: true, announcesLoss: false },
    { argv: ['prune', 'db'], conditional: false, announcesLoss: true },
    { argv: ['approve', '3f2a'], conditional: false },
  ]);
});
