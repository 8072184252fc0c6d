import { resolve } from 'node:path';
import { showArgs, statePullArgs, variablesOf } from '../../../shared/stacks/terraform/commands.ts';
import { markOf } from '../../../shared/stacks/terraform/state-mark.ts';
import { withEarlyVariables } from '../../../shared/stacks/terraform/variables.ts';
import type { StateMark, ToolFailureCause } from '../../../shared/stacks/tool-work.ts';
import type { Workplace } from '../driver.ts';
import type { ToolCall, ToolEnd } from '../run-tool.ts';
import { callFailed, type Streamed, streamed } from './call.ts';
import { readState, type StateDocument } from './documents.ts';
import { variableFiles } from './variable-files.ts';

export type CallOptions = Pick<ToolCall, 'readsBack' | 'environment'>;

/** Runs the tool in the root module's workspace, with the variables that each command needs. */
export interface Calls {
  /** The tool's data folder, absolute. */
  readonly data: string;
  readonly call: (args: readonly string[], more?: CallOptions) => Promise<ToolEnd>;
  /** Runs a command that emits JSON events. */
  readonly stream: (args: readonly string[]) => Promise<Streamed>;
  /** Returns the state's lineage and serial, or undefined if there is no state yet. @throws ToolFailed if the state cannot be read. */
  pulled(otherwise: ToolFailureCause): Promise<StateMark | undefined>;
  /** Like `pullState`, but also runs after an abort and returns undefined on failure. */
  pulledBack(): Promise<StateMark | undefined>;
  /**
   * Reads the state. Returns undefined on failure, so that earlier results can still be reported.
   * @param fellBackFrom the failed read that this one replaces.
   */
  recorded(fellBackFrom?: string): Promise<StateDocument | undefined>;
}

/** @param dataDir `TF_DATA_DIR`, which becomes part of `path.module` in fetched modules. */
export function terraformCalls(place: Workplace, version: string, dataDir: string): Calls {
  const { work, root, run, words } = place;
  const { tool: program } = work;
  const data = resolve(root, dataDir);
  const environment = { ...variablesOf(work.root), TF_DATA_DIR: dataDir };
  const varFiles = variableFiles(place);
  const call: Calls['call'] = (args, more = {}) =>
    run({ program, args: withEarlyVariables(args, varFiles, program, version), ...more, environment: { ...environment, ...more.environment } });
  const markIn = (end: ToolEnd): StateMark | undefined => (isDone(end) ? markOf(end.stdout.toString('utf8')) : undefined);
  return {
    data,
    call,
    stream: (args) => streamed((lines) => run({ program, args, environment, lines }), words),
    async pulled(otherwise) {
      const end = await call(statePullArgs);
      if (end.end === 'exited' && end.exit !== 0) words.say(end.stderr);
      if (!isDone(end)) throw callFailed(end, otherwise, `${program} state pull`);
      return markIn(end);
    },
    pulledBack: async () => markIn(await call(statePullArgs, { readsBack: true })),
    async recorded(fellBackFrom) {
      const end = await call(showArgs(), { readsBack: true });
      try {
        return isDone(end) ? readState(end.stdout, place, fellBackFrom) : undefined;
      } catch {
        return undefined;
      }
    },
  };
}

export const isDone = (end: ToolEnd): end is Extract<ToolEnd, { readonly end: 'exited' }> => end.end === 'exited' && end.exit === 0;
