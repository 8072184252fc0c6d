import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StackLine } from '../../model/op/kinds.ts';
import type { CommandOutcome } from '../../ports/command-outcome.ts';
import { stackTool } from '../stack-tools.ts';
import { graphOf, type ToolRead } from './drift-reader.ts';

const recordings = join(import.meta.dirname, '../../../test/recordings');
export const recording = (name: string): CommandOutcome => ({
  end: 'output',
  bytes: readFileSync(join(recordings, name)),
});
export const printed = (text: string): CommandOutcome => ({ end: 'output', bytes: Buffer.from(text) });
export const failed = (stderr: string, text = '', exit = 'exit 1'): CommandOutcome => ({
  end: 'failed',
  exit,
  bytes: Buffer.from(text),
  stderr,
});

/** Fake tool responses, matched by command prefix. An unmatched call fails the test. */
export type ToolResponses = readonly (readonly [words: string, answer: CommandOutcome])[];

/** Returns a read that uses a fake tool, and the calls made to it. */
export function fakeToolRead(
  line: Pick<StackLine, 'tool'> & Partial<StackLine>,
  responses: ToolResponses,
  more: Partial<ToolRead> = {},
) {
  const calls: { readonly line: string; readonly variables: Readonly<Record<string, string>> }[] = [];
  const request: ToolRead = {
    member: 'network',
    line: { root: { path: 'infra', varFiles: [] }, variables: {}, secretVariables: [], ...line },
    read: 'plan',
    context: { member: 'network', observedAt: '2026-11-30T12:00:00Z', show: [], graph: graphOf('network') },
    folder: '/nowhere',
    scratch: '/nowhere/scratch',
    environment: {},
    minimumVersionOf: (tool) => stackTool(tool).minimumVersion,
    call: async (args, variables = {}, program = line.tool) => {
      const command = [program, ...args].join(' ');
      calls.push({ line: command, variables });
      const found = responses.find(([words]) => command.startsWith(words));
      if (found === undefined) throw new Error(`no fake response for ${command}`);
      return found[1];
    },
    ...more,
  };
  return { request, calls };
}

export const terraformVersion = ['terraform version', printed('{"terraform_version":"1.11.4"}')] as const;
