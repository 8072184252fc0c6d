export const sqlstatePattern: RegExp = /^[0-9A-Z]{5}$/;
export const maxCandidates = 20;

/** The error behind a failed command. It holds no text of the server's, because that can quote a row. */
export interface PostgresError {
  readonly sqlstate: string;
  readonly meaning: string;
  /** False if the command may have failed for another reason. */
  readonly isCause: boolean;
  /** The migration that failed, if that is certain. */
  readonly file?: string;
  /** Otherwise the first of those that it may be. */
  readonly candidates?: readonly string[];
  /** Each is present only if the migrations spell that name. */
  readonly table?: string;
  readonly column?: string;
  readonly constraint?: string;
  /** The object that the server's message names, such as an index. Absent if `table`, `column` or `constraint` is set. */
  readonly name?: string;
}
