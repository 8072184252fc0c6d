/** Answers command jobs as the real driver does, without running a program. */
import type { CommandWork } from '../../../shared/model/iac/command-work.ts';
import type { JobWork, ToolOutcome } from '../../../shared/model/iac/tool-work.ts';
import { shownCommand } from '../../../shared/text/shell-quote.ts';
import type { MemoryToolRunner } from './memory-tool-runner.ts';

export const commandEnds = ['succeeds', 'dies', 'apply-failed', 'init-failed', 'timed-out'] as const;

export interface FakeCommands {
  /** How the next jobs end, in order. Later ones succeed. */
  next: ((typeof commandEnds)[number] | { notRun: string[]; unfinished: string[]; recorded?: string[] })[];
  /** What the next jobs with `migrations` find in their database, in order. Later ones report nothing. */
  findings: (Pick<Extract<ToolOutcome, { did: 'applied' }>, 'schema' | 'unrecorded' | 'recordedEarlier'> & {
    unconnected?: true;
  })[];
  /** The variable whose value a command returns as each of its outputs. */
  relayed?: string;
  /** What the next jobs write to their output file, in order. Later ones write all outputs if they succeed, or else none. A list is written under one name. */
  writes: Readonly<Record<string, string | readonly string[]>>[];
  /** Each job that received its work, as its command followed by `NAME=value` for its variables. */
  ran(): string[];
  /** The work that those jobs received. */
  works(): CommandWork[];
}

const isCommand = (work: JobWork): work is CommandWork => work.tool === 'command';

const shown = ({ command: { text, environment } }: CommandWork): string =>
  [shownCommand(text), ...Object.entries(environment).map(([name, value]) => `${name}=${value}`)].join(' ');

/** Wraps the runner's tool, so call it after `fakeStacks`. A command prints its variables, and numbers its outputs. */
export function fakeCommands(runner: MemoryToolRunner): FakeCommands {
  const { tool } = runner;
  const self: FakeCommands = {
    next: [],
    findings: [],
    writes: [],
    ran: () => self.works().map(shown),
    works: () => runner.began.map(({ work }): JobWork => work).filter(isCommand),
  };
  function answer(work: CommandWork): ToolOutcome | 'dies' {
    const end = self.next.shift() ?? 'succeeds';
    const found = work.migrations && self.findings.shift();
    const printed = { format: 1, toolOutput: `$ ${shown(work)}\nthe last line`, ...found } as const;
    if (end === 'dies') return end;
    if (typeof end === 'object')
      return {
        ...printed,
        migrations: { recorded: [], ...end, recordedEarlier: [] },
        did: 'failed',
        cause: 'apply-failed',
        message: 'The job rolled back.',
        diagnostics: [],
      };
    const relayed = work.command.environment[self.relayed ?? ''];
    const given =
      self.writes.shift() ??
      (relayed ? Object.fromEntries(Object.keys(work.outputs).map((name) => [name, relayed])) : undefined);
    const written = Object.entries(work.outputs).flatMap(([name, { sensitive }]) => {
      const value = given?.[name] ?? (end === 'succeeds' ? `${name}-value-${self.ran().length}` : undefined);
      const all = [value ?? []].flat();
      const earlier = all.length > 1 && { earlier: all.slice(0, -1) };
      return value === undefined ? [] : [[name, { value: all.at(-1), sensitive, ...earlier }]];
    });
    const outputs = Object.fromEntries(written);
    if (end !== 'succeeds')
      return { ...printed, did: 'failed', cause: end, message: `The job says ${end}.`, diagnostics: [], outputs };
    return {
      ...printed,
      did: 'applied',
      changes: [],
      differs: [],
      resources: [],
      outputs,
    };
  }
  runner.tool = (work, at) => {
    const given: JobWork = work;
    return isCommand(given) ? answer(given) : tool(work, at);
  };
  return self;
}
