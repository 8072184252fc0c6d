import { expect, it } from 'vitest';
import { hintOf } from '../../shared/advice/sentences.ts';
import type { Problem } from '../../shared/errors/error.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { decodeRun, encodeRun } from '../../shared/model/run/run-codec.ts';
import { buildEnvelope } from '../cli/output/envelope.ts';
import { decisionCommands } from '../cli/output/run-result.ts';
import { type HintFlags, readerOf, readerOfRun } from './reader.ts';

const digest = '3f2a9c81e4d0b6a7'.repeat(4);

it.each<[Partial<HintFlags>, string]>([
  [{}, ''],
  [{ sim: true }, ' --sim'],
  [{ local: true, stateDir: '../state/of/it' }, ' --local --state-dir ../state/of/it'],
  [{ stateDir: "it's; rm -rf $HOME" }, ` --state-dir 'it'\\''s; rm -rf $HOME'`],
  [{ installation: 'Lockkeeper' }, ' --installation Lockkeeper'],
])('repeats the backend flags in suggested commands: %j', (typed, flags) => {
  expect(decisionCommands(digest, { sim: false, local: false, stateDir: '.lockkeeper', ...typed })).toEqual({
    approve: `lockkeeper approve 3f2a9c81e4d0${flags}`,
    reject: `lockkeeper reject 3f2a9c81e4d0${flags}`,
  });
});

const given = { sim: false, local: false, stateDir: '.lockkeeper' };

it.each<[Partial<HintFlags>, string]>([
  [{ sim: true }, ' --sim'],
  [{ local: true }, ' --local'],
  [{ installation: 'Lockkeeper' }, ' --installation Lockkeeper'],
])('spells the steps in JSON output with %j, and leaves a line’s outputs alone', (typed, flags) => {
  const problem: Problem = { code: 'DRIFT_CHANGED', message: 'Changed.', next: [{ verb: 'reconcile', line: 'web' }] };
  const outputs = { code: 'USAGE', message: '`lockkeeper apply`' };
  const document = { lines: [{ problem, outputs }], warnings: [problem] };
  const spelled = {
    code: 'DRIFT_CHANGED',
    message: 'Changed.',
    hint: `Run \`lockkeeper drift reconcile web --pr 1${flags}\`.`,
  };
  expect(buildEnvelope('apply', { exit: 1, problem, document }, readerOf({ ...given, ...typed, pr: 1 }))).toEqual({
    ok: false,
    command: 'apply',
    error: spelled,
    lines: [{ problem: spelled, outputs, errorCode: 'DRIFT_CHANGED' }],
    warnings: [spelled],
  });
});

it('names the command in a help hint', () => {
  expect(hintOf({ code: 'USAGE', message: 'Wrong.' }, readerOf({ ...given, command: 'apply' }))).toBe(
    'Run `lockkeeper apply --help`.',
  );
});

it('spells a logged problem for its run, and does not suggest retrying a dashboard request', () => {
  const run = decodeRun({
    id: digest,
    environment: 'production',
    branch: 'main',
    plan: { path: 'data.yaml' },
    options: {},
  });
  const problem: Problem = {
    code: 'INTERRUPTED',
    message: 'It crashed.',
    next: [{ verb: 'list-resources' }, { verb: 'retry' }],
  };
  const hintFor = (of: Run) => hintOf(problem, readerOfRun({ ...given, sim: true, pr: 7 }, of));
  const show = 'Run `lockkeeper show --env production --branch main --plan data.yaml --sim`.';
  expect(hintFor(run)).toBe(`${show} Run \`lockkeeper run retry 3f2a9c81e4d0 --sim\`.`);
  expect(hintFor(decodeRun({ ...encodeRun(run), options: { ticked: {} } }))).toBe(
    `${show} Select the dashboard checkbox again.`,
  );
});
