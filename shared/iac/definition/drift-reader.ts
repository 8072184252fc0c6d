import type { MemberGraph } from '../../drift/format/placement.ts';
import type { Read } from '../../drift/format/record.ts';
import type { DriftReading, ReaderContext } from '../../drift/readers/parsing/reading.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import type { CommandOutcome } from '../../ports/command-outcome.ts';

/** Must not initialize, lock or modify the stack's folder. @throws ReadRefused if the stack does not exist. */
export type DriftReader = (request: ToolRead) => Promise<ToolReadResult>;

/** Runs the line's tool, or `program`, in the stack's folder. `variables` are added to the user's environment. */
export type RunTool = (
  args: readonly string[],
  variables?: Readonly<Record<string, string>>,
  program?: string,
) => Promise<CommandOutcome>;

/** A request to read a stack in the user's working tree. */
export interface ToolRead {
  /** The line's id, used as the `member` of its records. */
  readonly member: string;
  readonly line: StackLine;
  readonly read: Read;
  /** Limits the read to one address. */
  readonly resource?: string;
  readonly context: ReaderContext;
  /** The stack's absolute path. */
  readonly folder: string;
  /** Under a wrapper: the line's folder, while `folder` is where its engine runs. */
  readonly unitFolder?: string;
  /** A private temporary folder, deleted after the read because saved plans hold secrets in plain text. */
  readonly scratch: string;
  /** The variables that the tool inherits. */
  readonly environment: Readonly<Record<string, string>>;
  readonly call: RunTool;
  /** The oldest supported version of the line's tool, or of an engine that it runs. */
  minimumVersionOf(tool: string): string;
}

/** `unread` gives the reason if nothing could be observed. */
export interface ToolReadResult extends Omit<DriftReading, 'failure'> {
  readonly unread?: string;
}

/** A stand-in graph that accepts every node, so that records are placed by address alone. Its root is named after the member. */
export const graphOf = (member: string): MemberGraph => ({ root: member, has: () => true });
