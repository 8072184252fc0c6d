/** Bad arguments and files for the CLI parser and the commands that only read files. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseCommandLine } from '../../../../functions/cli/command-line.ts';
import { commandTable } from '../../../../functions/cli/command-table.ts';
import { commandPaths } from '../../../../functions/cli/command-words.ts';
import { ingestCommand } from '../../../../functions/cli/commands/release/drift-ingest.ts';
import { validate } from '../../../../functions/cli/commands/validate.ts';
import { createConsole } from '../../../../functions/cli/output/console.ts';
import { printDiagnostics } from '../../../../functions/cli/output/print-result.ts';
import type { CommandResult } from '../../../../functions/queries/result.ts';
import { hasOwnAdvice, LockkeeperError } from '../../../../shared/errors/error.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { canaryIn, carried } from './canaries.ts';
import { damagedText, damagedValue, oddTexts } from './damage.ts';
import type { EntryPoint, InputResult } from './entry-point.ts';
import { goodPlan, goodPolicy } from './files.ts';

const flags = [
  '--plan',
  '--env',
  '--pr',
  '--branch',
  '--sha',
  '--json',
  '--state-dir',
  '--sim',
  '--installation',
  '--local',
  '--concurrency',
  '--memory',
  '--wait',
  '--wait-timeout',
  '--recreate',
  '--reconcile',
  '--until',
  '--reason',
  '--all',
  '--yes',
  '--member',
  '--read',
  '--resource',
  '--show',
  '--stream',
  '--output',
  '--adopt',
  '--help',
  '--version',
  '--no-json',
  '--env=',
  '--pr=-1',
  '-o',
  '-h',
  '--',
  '-',
  '--__proto__',
  '--constructor=x',
  '---',
  '-\u0000',
] as const;

/** Generates arguments that are sometimes valid. */
function typed(random: Random): string[] {
  const word = (): string =>
    random.one([
      ...oddTexts,
      ...Object.keys(commandTable),
      'ingest',
      '1',
      '-1',
      '1e9',
      '99999999999',
      'a',
      'main',
      'pr-7',
    ]);
  const words = Array.from({ length: random.below(7) }, () => (random.chance(0.5) ? random.one(flags) : word()));
  return random.chance(0.8)
    ? [...random.one([...commandPaths, ...Object.keys(commandTable)]).split(' '), ...words]
    : words;
}

function parsed(random: Random): InputResult {
  const argv = typed(random);
  try {
    const line = parseCommandLine(argv, '0.0.0');
    return { answer: 'text' in line ? 'help' : 'understood' };
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code !== 'USAGE') throw error;
    if (/\S/.test(error.problem.message) && hasOwnAdvice(error.problem)) return { answer: error.code };
    return { answer: error.code, wrong: `${JSON.stringify(argv)}: the error has no next step` };
  }
}

const recordings = new URL('../../../recordings/', import.meta.url);
const printed = readdirSync(recordings, { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.(?:json|ndjson)$/.test(path))
  .sort();

/** Tool output with corrupted text or structure. */
function toolOutput(random: Random): Uint8Array {
  const path = random.one(printed);
  const text = readFileSync(new URL(path, recordings), 'utf8');
  // Some hold more than one document.
  if (path.endsWith('.ndjson') || /^\}\n\{/m.test(text) || random.chance(0.3)) return damagedText(text, random);
  return Buffer.from(JSON.stringify(damagedValue(JSON.parse(text), random)) ?? '');
}

/** Uses a temporary folder in which a file is corrupt, empty, a directory or missing. */
async function runRandomCommand(random: Random): Promise<InputResult> {
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-bad-'));
  const put = (name: string, bytes: Uint8Array): void => {
    if (random.chance(0.04)) mkdirSync(join(cwd, name));
    else if (random.chance(0.96)) writeFileSync(join(cwd, name), random.chance(0.03) ? '' : bytes);
  };
  const said: string[] = [];
  let hidden = false;
  const way = { write: (text: string) => said.push(text), isTTY: false, columns: 100 };
  const redactor = createRedactor();
  const console = createConsole({ stdout: way, stderr: way, redactor, colour: false });
  try {
    let answer: CommandResult;
    if (random.chance(0.5)) {
      const plan = damagedText(goodPlan.replace('{ secret: env://KEY }', carried), random);
      put('release.plan.yaml', plan);
      // If the key was corrupted, the value cannot be recognized as a secret.
      hidden = /^ {6}KEY: sk-live-/m.test(plan.toString());
      if (random.chance(0.5)) put('lockkeeper.yaml', damagedText(goodPolicy, random));
      answer = validate(invocationOf(['validate']), { cwd });
    } else {
      put('tool.json', toolOutput(random));
      const argv = [
        'drift',
        'ingest',
        join(cwd, 'tool.json'),
        '--member',
        'network',
        ...(random.chance(0.3) ? ['--text'] : []),
      ];
      answer = await ingestCommand(invocationOf(argv), {
        cwd,
        reporter: console,
        redactor,
        environment: {},
        version: '0.0.0',
      });
    }
    printDiagnostics(console, answer);
    console.result(answer.text(console.screen));
    console.end();
    return checkOutput(answer.problem?.code ?? `exit ${answer.exit}`, said.join('').replaceAll(cwd, ''), hidden);
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code === 'INTERNAL') throw error;
    return checkOutput(error.code, error.message.replaceAll(cwd, ''), hidden);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Output must be printable and free of secrets. */
function checkOutput(answer: string, outputText: string, hidden: boolean): InputResult {
  const leaked = hidden ? canaryIn(outputText) : undefined;
  if (leaked) return { answer, wrong: leaked };
  const control = /(?!\n)[\p{Cc}\p{Cf}]/u.exec(outputText);
  if (control)
    return {
      answer,
      wrong: `a control character is printed: ${JSON.stringify(outputText.slice(Math.max(0, control.index - 80), control.index + 20))}`,
    };
  return { answer, ...(outputText.trim() === '' ? { wrong: 'nothing is printed' } : {}) };
}

function invocationOf(argv: readonly string[]) {
  const line = parseCommandLine(argv, '0.0.0');
  if ('text' in line) throw new Error(`${argv.join(' ')} asks for help`);
  return line.invocation;
}

export const typedCommands: EntryPoint = {
  name: 'command',
  count: 900,
  send: async (random) => (random.chance(0.5) ? parsed(random) : runRandomCommand(random)),
};
