/** The completion scripts in real shells. Bash and zsh complete only on a terminal, which zsh's zpty module provides. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { packCli } from './cli-package.ts';

const home = mkdtempSync(join(tmpdir(), 'lockkeeper-completion-'));
// Masking this password would break the scripts.
const env = { HOME: home, PATH: `${home}/bin:${process.env['PATH']}`, TERM: 'vt100', DB_PASSWORD: 'local' };
const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd: home, env, encoding: 'utf8', timeout: 300_000 });

/** What is typed before Tab, and the last word afterwards. */
const cases: readonly (readonly [string, string])[] = [
  ['--env plan vali', 'validate'],
  ['drift ing', 'ingest'],
  ['apply --wait-t', '--wait-timeout'],
  ['drift --read ref', 'refresh'],
  ['drift --read=ref', '--read=refresh'],
  ['--branch=a:b drift ingest my', 'my plan.yaml'],
  ['plan --plan=my', '--plan=my plan.yaml'],
  ['plan --state-dir sta', 'state'],
  ['apply --env my', 'my'],
];
const withoutSlash = (word: string): string => word.replace(/\/$/, '');

beforeAll(async () => {
  const { main } = await packCli(localTiming);
  for (const folder of ['bin', 'state', 'functions']) mkdirSync(join(home, folder));
  for (const file of ['my plan.yaml', 'stack.txt']) writeFileSync(join(home, file), '');
  const recordLastWord = 'for last; do :; done; printf "%s\\n" "$last" >>"$HOME/entered"';
  const script = `#!/bin/sh\ncase $1 in tools|__complete) exec "${process.execPath}" "${main}" "$@";; esac\n${recordLastWord}\n`;
  writeFileSync(join(home, 'bin', 'lockkeeper'), script, { mode: 0o755 });
});
afterAll(() => rmSync(home, { recursive: true }));

/** Types each line at a fresh prompt. The quotes keep the echo of the first line from looking like one. */
const typist = `zmodload zsh/zpty; zpty shell $1; shift
for line in "PS1=REA''DY" "$@"; do zpty -w shell $line; zpty -r shell output '*READY*' || exit 1; done`;

it.runIf(isInstalled('zsh')).each([
  ['bash --norc', 'eval "$(lockkeeper tools completion bash)"', cases],
  ['zsh -f', 'autoload -U compinit; compinit -uD; source <(lockkeeper tools completion zsh)', cases],
  [
    'zsh -f',
    'lockkeeper tools completion zsh >functions/_lockkeeper; fpath+=(~/functions); autoload -U compinit; compinit -uD',
    cases.slice(0, 2),
  ],
])('completes in %s after %s', (shell, setup, lines) => {
  writeFileSync(join(home, 'entered'), '');
  run('zsh', '-fc', typist, 'typist', shell, setup, ...lines.map(([typed]) => `lockkeeper ${typed}\t`));
  expect(readFileSync(join(home, 'entered'), 'utf8').trimEnd().split('\n').map(withoutSlash)).toEqual(
    lines.map(([, word]) => word),
  );
});

it.runIf(isInstalled('fish'))('completes in fish', () => {
  const script =
    'lockkeeper tools completion fish | source; for line in $argv; echo (complete -C $line | string split -f1 \\t); end';
  const offered = run('fish', '--no-config', '-c', script, ...cases.map(([typed]) => `lockkeeper ${typed}`)).split(
    '\n',
  );
  expect(cases.map(([typed], index) => [typed, withoutSlash(offered[index] ?? '') || typed.split(' ').at(-1)])).toEqual(
    cases,
  );
});

it.runIf(isInstalled('shellcheck'))('passes shellcheck', () => {
  expect(run('sh', '-c', 'lockkeeper tools completion bash | shellcheck --shell=bash - || true')).toBe('');
});
