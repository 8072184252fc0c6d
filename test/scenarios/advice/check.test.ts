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
  [
    'lockkeeper drift accept db --env production --branch main --plan data.yaml --installation lockkeeper',
    'is refused',
  ],
  ['lockkeeper run retry <run> --installation lockkeeper', 'leaves <run> to the reader'],
  ['lockkeeper run retry 5d41402abc4b', 'uses local state'],
  ['lockkeeper run retry 0123456789ab --installation lockkeeper', 'names no run'],
  [
    'lockkeeper resource prune db --env production --plan data.yaml --installation lockkeeper',
    'selects production/branch-some-other-branch',
  ],
  ['lockkeeper resource prune db --branch main --plan data.yaml --installation lockkeeper', 'selects preview/main'],
  ['lockkeeper resource prune db --env production --branch main --installation lockkeeper', 'selects the default plan'],
  ['lockkeeper resource prune db --env prod…', 'was shortened'],
  ['/lockkeeper prune db', 'is refused on a closed pull request'],
  ['/lockkeeper prune db --branch main', 'is not understood'],
])('finds the fault of `%s`', (command, fault) => {
  expect(faultsOf(command)).toEqual([expect.stringContaining(fault)]);
});

it.each([
  'lockkeeper resource prune db --env production --branch main --plan data.yaml --installation lockkeeper',
  '/lockkeeper retry 5d41402abc4b',
])('accepts `%s`', (command) => {
  expect(faultsOf(command)).toEqual([]);
});

it('reads commands from Markdown and from terminal rows, with their conditions', () => {
  const text = `${asRead('Fix it, then run <code>lockkeeper resource adopt &#39;a b&#39;</code>. Run `lockkeeper resource prune db` to remove it.')}\n  Approve   lockkeeper approve 3f2a`;
  expect(suggestionsIn(text)).toMatchObject([
    { argv: ['resource', 'adopt', 'a b'], conditional: true, announcesLoss: false },
    { argv: ['resource', 'prune', 'db'], conditional: false, announcesLoss: true },
    { argv: ['approve', '3f2a'], conditional: false },
  ]);
});
