import type { Problem } from '../../shared/errors/error.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import { type Painter, painter } from '../../shared/render/terminal/paint.ts';
import { wrapLines } from '../../shared/render/text/wrap.ts';

/** Rendering settings for text output. */
export interface Screen {
  readonly paint: Painter;
  readonly colour: boolean;
  /** The layout width in columns. */
  readonly width: number;
  /** The width to wrap at. Unset if the output is not a terminal, so that piped text is not wrapped. */
  readonly columns?: number;
}

/** For text that goes to no terminal. */
export const plainScreen: Screen = { paint: painter(false), colour: false, width: 100 };

/** A command's result as data, with functions that render it as text. */
export interface CommandResult {
  readonly exit: number;
  /** Set exactly when `exit` is not 0. */
  readonly problem?: Problem;
  /** The fields of the JSON output other than `ok`, `command` and `error`. */
  readonly document: Readonly<Record<string, unknown>>;
  /** Set by commands that report a run, for front ends that render it themselves. */
  readonly report?: RunReport;
  /** Each plan's own result, if the command covered several. */
  readonly parts?: readonly CommandResult[];
  /** Of `clean-up` and `apply`: the run of each preview that it removed or failed to remove, for that pull request's comment. */
  readonly removals?: readonly RunReport[];
  readonly text: (screen: Screen) => string;
  /** The end of failed commands' output. Only the terminal prints it: others read the Action's log and an agent's chat. */
  readonly commandOutput?: string;
  /** The text is a constant, such as a script. It holds no secret, and masking a password like `local` would corrupt it. */
  readonly verbatim?: true;
  /** The text in chunks, for output too large to build in memory. */
  readonly pieces?: (screen: Screen) => Iterable<string>;
  /** Messages for stderr, for commands whose stdout must stay machine-readable. */
  readonly diagnostics?: (screen: Screen) => { readonly error: Problem | undefined; readonly notes: readonly string[] };
  /** Set by a command that keeps serving after its result is printed. */
  readonly stopped?: Promise<void>;
}

/** Marks a result as successful, for commands such as `cancel` whose purpose is to stop a run. */
export const asSuccess = ({ problem: _problem, ...result }: CommandResult): CommandResult => ({ ...result, exit: 0 });

export const reportsOf = ({ parts, report, removals = [] }: CommandResult): RunReport[] =>
  parts?.flatMap(reportsOf) ?? [...(report ? [report] : []), ...removals];

/** A successful result whose text is `rows`, wrapped to the terminal. */
export const textResult = (rows: readonly string[], document: CommandResult['document']): CommandResult => ({
  exit: 0,
  document,
  text: ({ columns }) => wrapLines(`${rows.join('\n')}\n`, columns),
});
