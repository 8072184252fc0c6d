import { expect, it } from 'vitest';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun, encodeRun } from '../../../shared/model/run/run-codec.ts';
import {
  decisionCommands,
  envelopeWithFlags,
  type HintFlags,
  problemOfRunWithFlags,
  withFlags,
} from './reader.ts';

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

it.each([
  [
    'List pending approvals with `lockkeeper run list`.',
    'List pending approvals with `lockkeeper run list --sim --installation Lockkeeper`.',
  ],
  [
    'Run `lockkeeper approve 3f2a --sim` or `lockkeeper reject 3f2a`.',
    'Run `lockkeeper approve 3f2a --sim` or `lockkeeper reject 3f2a --sim --installation Lockkeeper`.',
  ],
  ['Run `lockkeeper --help`, or `lockkeeper validate`.', 'Run `lockkeeper --help`, or `lockkeeper validate`.'],
])('adds the user’s flags to a hint: %s', (hint, pasteable) => {
  expect(withFlags(hint, { sim: true, local: false, stateDir: '.lockkeeper', installation: 'Lockkeeper' })).toBe(
    pasteable,
  );
});

it('adds scope flags only to scoped commands that have none', () => {
  const flags: HintFlags = { sim: true, local: false, stateDir: '.lockkeeper', env: 'staging', branch: 'feat/x' };
  const output =
    '`lockkeeper resource prune`, `lockkeeper resource adopt site --branch site`, `lockkeeper run log 3f2a`';
  expect(withFlags(output, flags)).toBe(
    '`lockkeeper resource prune --env staging --branch feat/x --sim`, `lockkeeper resource adopt site --branch site --sim`, `lockkeeper run log 3f2a --sim`',
  );
});

it('adds --plan even if the command has scope flags', () => {
  const flags: HintFlags = { sim: true, local: false, stateDir: '.lockkeeper', plan: 'other.plan.yaml' };
  expect(
    withFlags(
      '`lockkeeper drift reconcile site --branch feat`, `lockkeeper plan --plan this.yaml`, `lockkeeper run log 3f2a`',
      flags,
    ),
  ).toBe(
    '`lockkeeper drift reconcile site --branch feat --plan other.plan.yaml --sim`, `lockkeeper plan --plan this.yaml --sim`, `lockkeeper run log 3f2a --sim`',
  );
  expect(withFlags('`lockkeeper plan`', { ...flags, plan: 'release.plan.yaml' })).toBe('`lockkeeper plan --sim`');
});

it.each<[Partial<HintFlags>, string]>([
  [{ sim: true }, ' --sim'],
  [{ local: true }, ' --local'],
  [{ installation: 'Lockkeeper' }, ' --installation Lockkeeper'],
])('adds %j once to the commands in JSON output, and not to a line’s outputs', (typed, flags) => {
  const envelope = (added: string) => {
    const problem = {
      code: 'DRIFT_CHANGED',
      message: 'Changed.',
      hint: `Run \`lockkeeper drift reconcile web --pr 1${added}\`.`,
    };
    const manual = { confirm: `lockkeeper run confirm dns --pr 1${added}` };
    const lines = [{ problem, manual, outputs: { message: '`lockkeeper apply`' } }];
    const warnings = [{ hint: `\`lockkeeper run list${flags}\`` }];
    return { ok: false, command: 'apply', error: problem, manual: [manual], receipt: { lines }, warnings } as const;
  };
  expect(envelopeWithFlags(envelope(''), { sim: false, local: false, stateDir: '.lockkeeper', ...typed })).toEqual(
    envelope(flags),
  );
});

it('names the command in a help hint, and the installation in a setup hint', () => {
  const given = { command: 'apply', installation: 'Staging', sim: false, local: false, stateDir: '.lockkeeper' };
  const expected = '`lockkeeper apply --help`, `lockkeeper aws setup --installation Staging`';
  expect(withFlags('`lockkeeper <command> --help`, `lockkeeper aws setup`', given)).toBe(expected);
  expect(withFlags(expected, given)).toBe(expected);
});

it('completes a logged problem for its run, and does not suggest retrying a dashboard request', () => {
  const run = decodeRun({
    id: digest,
    environment: 'production',
    branch: 'main',
    plan: { path: 'data.yaml' },
    options: {},
  });
  const problem = {
    code: 'INTERRUPTED',
    message: 'It crashed.',
    hint: 'See `lockkeeper show`, then run `lockkeeper run retry`.',
  } as const;
  const hintOf = (of: Run) =>
    problemOfRunWithFlags(problem, { sim: true, local: false, stateDir: '.lockkeeper', pr: 7 }, of).hint;
  const show = 'See `lockkeeper show --env production --branch main --plan data.yaml --sim`';
  expect(hintOf(run)).toBe(`${show}, then run \`lockkeeper run retry 3f2a9c81e4d0 --sim\`.`);
  expect(hintOf(decodeRun({ ...encodeRun(run), options: { ticked: {} } }))).toBe(
    `${show}, then select the dashboard checkbox again.`,
  );
});
