/** Runs a command that a plan file names: a line's `setup`, or a command line's `run`. */
import { stripVTControlCharacters } from 'node:util';
import type { CommandStep } from '../../../shared/model/iac/tool-work.ts';
import type { ToolLog } from '../diagnostics/tool-log.ts';
import type { RunTool, ToolExit } from './run-tool.ts';

export function runStep(
  log: ToolLog,
  run: RunTool,
  { text, environment }: CommandStep,
  more: Readonly<Record<string, string>> = {},
): Promise<ToolExit> {
  // With -e, a script of several lines stops at the first that fails.
  const [program = '', ...args] = typeof text === 'string' ? ['/bin/sh', '-e', '-c', text] : text;
  log.append(`$ ${typeof text === 'string' ? text.trim() : text.join(' ')}`);
  return run({
    program,
    args,
    environment: { CI: 'true', ...environment, ...more },
    lines: (line) => log.append(withoutRedrawing(line, log)),
    mergesErrors: true,
    interrupts: 'all',
  });
}

const lineStart = new RegExp(`\\r|${String.fromCharCode(27)}\\[[01]?G`);
const spinner = /[\u2800-\u28ff◐◓◑◒]|^[-\\|/] /g;

/** Drops colours and a spinner's repeated frames. Other overwritten text stays, because it can be the error. */
function withoutRedrawing(line: string, log: ToolLog): string {
  if (stripVTControlCharacters(line) === line && !/\r./.test(line)) return line;
  // A secret may itself contain control characters, and is masked only if it stays whole.
  if (log.mask(line) !== line) return line;
  const frames = line.split(lineStart).map(stripVTControlCharacters).filter(Boolean);
  return frames
    .filter((frame, index) => frame.replace(spinner, '') !== frames[index + 1]?.replace(spinner, ''))
    .join('\n');
}

/** A shell reports a child that was killed, as for lack of memory, with the status 137. */
export const wasKilled = (end: ToolExit): boolean => end.end === 'exited' && (end.exit === null || end.exit === 137);

export function endText({ text }: CommandStep, end: ToolExit): string {
  if (wasKilled(end)) return 'was killed';
  if (end.end === 'exited') return `exited with status ${end.exit}`;
  if (end.end === 'missing')
    return `could not start: \`${typeof text === 'string' ? '/bin/sh' : text[0]?.slice(0, 200)}\` was not found or is not executable`;
  return end.end === 'timed-out' ? 'timed out' : 'was stopped';
}
