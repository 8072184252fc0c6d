import { describe, expect, it } from 'vitest';
import { spelled } from '../../events/command-spelling.ts';
import { hintOf } from '../../shared/advice/sentences.ts';
import { LockkeeperError } from '../../shared/errors/error.ts';
import { parseCommandLine } from './command-line.ts';
import type { CommandName } from './command-table.ts';
import { commandTable } from './command-table.ts';
import { findCommandName } from './command-words.ts';

const parse = (...argv: string[]) => parseCommandLine(argv, '1.2.3');

/** Returns the error for an invalid command line. */
function refusal(...argv: string[]): { code: string; message: string; hint: string | undefined } {
  try {
    parse(...argv);
  } catch (error) {
    if (error instanceof LockkeeperError)
      return { code: error.code, message: error.message, hint: hintOf(error.problem) };
    throw error;
  }
  throw new Error('it was not refused');
}

describe('a command line', () => {
  it('rejects conflicting environments for freeze', () => {
    const frozen = ['freeze', 'production', '--until', '3d', '--reason', 'year end'];
    expect(parse(...frozen, '--env', 'production')).toMatchObject({ invocation: { env: 'production' } });
    expect(refusal(...frozen, '--env', 'preview')).toMatchObject({
      code: 'USAGE',
      message: expect.stringContaining('production and --env preview'),
    });
  });

  it('applies defaults', () => {
    expect(parse('plan')).toEqual({
      invocation: {
        command: 'plan',
        plan: 'release.plan.yaml',
        json: false,
        stateDir: '.lockkeeper',
        sim: false,
        local: false,
        reconcile: false,
      },
    });
  });

  it('takes flags before and after the command', () => {
    const flags = [
      '--env',
      'preview',
      '--pr',
      '42',
      '--branch',
      'b',
      '--sha',
      'abc',
      '--plan',
      'p.yaml',
      '--state-dir',
      's',
      '--concurrency',
      '8',
      '--memory',
      '4GiB',
      '--sim',
      '--json',
    ];
    const output = {
      env: 'preview',
      pr: 42,
      branch: 'b',
      sha: 'abc',
      plan: 'p.yaml',
      stateDir: 's',
      concurrency: 8,
      memory: 2 ** 32,
      sim: true,
      json: true,
      local: false,
    };
    expect(parse(...flags, 'apply', '--reconcile')).toEqual({
      invocation: { command: 'apply', ...output, reconcile: true, wait: false, waitTimeout: 600 },
    });
    expect(parse('apply', '--reconcile', ...flags)).toEqual({
      invocation: { command: 'apply', ...output, reconcile: true, wait: false, waitTimeout: 600 },
    });
  });

  it('takes a run for receipt and log', () => {
    expect(parse('receipt')).not.toHaveProperty('invocation.run');
    expect(parse('receipt', 'abc123')).toHaveProperty('invocation.run', 'abc123');
    expect(parse('log', 'abc123')).toHaveProperty('invocation.run', 'abc123');
  });

  it('takes a line for adopt, accept and reconcile, and requires --until and --reason for accept', () => {
    expect(parse('adopt', 'env')).toMatchObject({ invocation: { command: 'adopt', line: 'env' } });
    expect(parse('reconcile', 'env')).toMatchObject({
      invocation: { command: 'reconcile', line: 'env', reconcile: false },
    });
    const accept = parse('accept', 'env', '--until', '7d', '--reason', 'the vendor asked');
    expect(accept).toMatchObject({
      invocation: { command: 'accept', line: 'env', until: '7d', reason: 'the vendor asked' },
    });
    expect(refusal('accept', 'env', '--until', '7d')).toMatchObject({
      code: 'USAGE',
      message: expect.stringContaining('--reason'),
    });
    expect(refusal('adopt').code).toBe('USAGE');
  });

  it('takes a run for retry, and a digest for approve and reject', () => {
    expect(parse('retry', 'abc123')).toHaveProperty('invocation.run', 'abc123');
    expect(parse('cancel', 'abc123')).toHaveProperty('invocation.run', 'abc123');
    expect(parse('undo', 'abc123')).toHaveProperty('invocation.run', 'abc123');
    expect(parse('withdraw', 'abc123')).toHaveProperty('invocation.digest', 'abc123');
    for (const command of ['approve', 'reject']) {
      expect(parse(command, 'abc123')).toHaveProperty('invocation.digest', 'abc123');
      expect(parse(command, 'abc123')).not.toHaveProperty('invocation.run');
    }
  });

  it.each([
    [['approve'], "Missing required argument 'digest'."],
    [['retry'], "Missing required argument 'run'."],
    [['aply'], "Unknown command 'aply' (did you mean `apply`?)."],
    [['apply', '--recncile'], "Unknown option '--recncile' (did you mean `--reconcile`?)."],
    [['plan', '--brnch', 'x'], "Unknown option '--brnch' (did you mean `--branch`?)."],
    [['destroy', '--reconcile'], "Unknown option '--reconcile'."],
    // A flag must never count as an approval.
    [['apply', '--approved-by', 'kim'], expect.stringContaining("Unknown option '--approved-by'")],
    [['destroy', '--approved-by', 'kim'], expect.stringContaining("Unknown option '--approved-by'")],
    [['frobnicate'], "Unknown command 'frobnicate'."],
    [['plan', '--pr', '0'], "Option '--pr <number>' argument '0' is invalid. It must be a positive integer."],
    [['plan', '--env'], "Option '--env <name>' argument missing."],
    [['log'], "Missing required argument 'run'."],
    [['validate', 'extra'], "Too many arguments for 'validate'. Expected 0 arguments but got 1: extra."],
    [['--sim'], 'No command given.'],
    [['env'], 'No subcommand given. Choose one of clean-up, freeze, hold, unfreeze, unhold.'],
    [['run', 'lst'], "Unknown command 'lst' (did you mean `run list`?)."],
    [['retyr', 'abc'], "Unknown command 'retyr' (did you mean `run retry`?)."],
    [['run', 'adopt', 'db'], "Unknown command 'adopt' (did you mean `resource adopt`?)."],
    [['drift', 'reconcil', 'web'], "Unknown command 'reconcil' (did you mean `drift reconcile`?)."],
    // Ignored, these would overwrite more than was asked for.
    [['drift', 'reconcile', 'web', '--resource', 'A'], "Unknown option '--resource'."],
    [['drift', '--resource', 'A', 'reconcile', 'web'], 'drift reconcile does not take the options of a drift scan.'],
    [['plan', '--stack', 'A', '--installation', 'B'], 'Conflicting installations: B and A.'],
  ])('%j is refused as USAGE: %s', (argv, message) => {
    expect(refusal(...argv)).toMatchObject({ code: 'USAGE', message });
  });

  it.each([
    [['apply', '--destroy'], '`lockkeeper destroy`'],
    [['apply', '--approved-by=kim'], '`lockkeeper approve <digest>`'],
    [['apply', '--confirm', 'dns'], '`lockkeeper run confirm <line>`'],
    [['--pr=42', 'apply', '--destroy=true', '--env', 'qa', '--sim'], '`lockkeeper destroy --env qa --pr 42 --sim`'],
    [['apply', '--confirm=dns', '--branch', 'a b', '--json'], "`lockkeeper run confirm <line> --branch 'a b'`"],
    [['apply', '--approved-by', 'kim', '--installation', 'Live'], '`lockkeeper approve <digest> --installation Live`'],
    [['apply', '--receipts', 'git-branch'], 'LOCKKEEPER_STATE_URL'],
  ])('answers %j with %s', (argv, command) => {
    expect(refusal(...argv)).toMatchObject({ code: 'USAGE', hint: expect.stringContaining(command) });
  });

  it('prints help without arguments', () => {
    expect(parseCommandLine([], '1.2.3')).toEqual({ text: expect.stringContaining('Usage: lockkeeper') });
  });

  it('suggests the command’s help after an unknown flag', () => {
    expect(refusal('apply', '--x').hint).toBe('Run `lockkeeper apply --help`.');
    expect(refusal('aply').hint).toBe('Run `lockkeeper --help`.');
  });

  it('prints version and help instead of doing anything', () => {
    expect(parse('--version')).toEqual({ text: '1.2.3\n' });
    const { text } = parse('--help') as { text: string };
    expect(text).toContain('Usage: lockkeeper');
    expect((parse('apply', '--help') as { text: string }).text).toMatch(
      /Usage: lockkeeper apply[\s\S]*--reconcile[\s\S]*--state-dir/,
    );
  });
});

describe('findCommandName', () => {
  it('returns the first argument that is a command', () => {
    expect(findCommandName(['--nothing', 'apply'])).toBe('apply');
    expect(findCommandName(['--nothing', 'toString'])).toBeNull();
  });

  it.each([
    ['--env run apply', 'apply'],
    ['run --json list --x', 'runs'],
    ['aws secrets set', 'secrets'],
    ['state keys', 'keys'],
    ['state init', 'state'],
    ['state', 'state'],
    ['drift ingest', 'drift'],
  ])('names %s as %s', (line, name) => {
    expect(findCommandName(line.split(' '))).toBe(name);
  });
});

describe('help', () => {
  it('fits one screen, with a summary for each of its 20 entries', () => {
    const rows = (parse('--help') as { text: string }).text.trimEnd().split('\n');
    expect(rows.length).toBeLessThanOrEqual(24);
    expect(rows.filter((row) => row.length > 80)).toEqual([]);
    expect(rows.filter((row) => /^ {2}[a-z]+( …)? +[A-Z]/.test(row))).toHaveLength(20);
  });

  it.each(['', 'run', 'aws secrets', 'words', ...Object.keys(commandTable)])('%s is the same as --help', (name) => {
    const words = name.match(/\S+/g) ?? [];
    const expected = parse(...words, '--help');
    expect(expected).toEqual({ text: expect.stringContaining(`Usage: lockkeeper ${spelled(name)}`) });
    expect(parse('help', ...words)).toEqual(expected);
    expect(parse('help', spelled(name))).toEqual(expected);
  });

  it.each([
    ['--env production help run retry --sim', 'run retry'],
    ['help destroy --pr 1', 'destroy'],
    ['help approve 0123456789ab', 'approve'],
    ['help help', ''],
    ['help --help', ''],
  ])('ignores the flags and arguments in `%s`', (line, name) => {
    expect(parse(...line.split(' '))).toEqual(parse(...(name.match(/\S+/g) ?? []), '--help'));
  });

  it.each([
    ['help aply', "Unknown command 'aply' (did you mean `apply`?)."],
    ['help run rety', "Unknown command 'rety' (did you mean `run retry`?)."],
    ['help drift reconcil', "Unknown command 'reconcil' (did you mean `drift reconcile`?)."],
    ['help env retry', "Unknown command 'retry' (did you mean `run retry`?)."],
    ['help xyzzy', "Unknown command 'xyzzy'."],
    ['hepl', "Unknown command 'hepl' (did you mean `help`?)."],
  ])('refuses `%s`', (line, message) => {
    expect(refusal(...line.split(' '))).toMatchObject({ code: 'USAGE', message });
  });

  it('is an ordinary value after a flag or a command', () => {
    expect(parse('--branch', 'help', 'plan')).toHaveProperty('invocation.branch', 'help');
    expect(parse('exec', '--', 'help')).toHaveProperty('invocation.program', ['help']);
  });

  it('of a group lists its commands', () => {
    const { text } = parse('resource', '--help') as { text: string };
    expect(text.match(/(?<=^ {2})[a-z]+/gm)).toEqual(['adopt', 'forget', 'move', 'prune', 'recreate']);
  });

  it.each(Object.keys(commandTable) as CommandName[])('of %s shows examples that parse', (name) => {
    const { text } = parse(...name.split(' '), '--help') as { text: string };
    const examples = text.match(/(?<=^ {2}lockkeeper ).*/gm) ?? [];
    expect(examples).not.toEqual([]);
    for (const example of examples)
      expect(parse(...(example.match(/"[^"]*"|\S+/g) ?? []))).toHaveProperty(
        'invocation.command',
        expect.stringMatching(`^${name === 'words' ? 'tool-output' : name.split(' ')[0]}( |$)`),
      );
  });
});
