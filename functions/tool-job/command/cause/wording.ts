import type { PostgresError } from '../../../../shared/model/schema/postgres-error.ts';
import { foreignText, listed, quoted } from '../../../../shared/text/quoted.ts';
import type { SeenError } from './report.ts';

export const hiddenCode =
  'The tool gave no PostgreSQL error code. If the database refused a statement, look in the command’s output, or else in the server’s log.';

/** For a command that an exception of its own ended. @param file the migration on its stack. */
export const otherError = (file: string | undefined): string =>
  `${file === undefined ? 'It ended with' : `${foreignText(file)} raised`} an error that is not a refusal by PostgreSQL. The command’s output has it.`;

export const missingHistory =
  'The tool found no migration recorded. If the schema was made without them, record those that it has as applied' +
  ' (for a preview, in its parent), or start from an empty database.';

/** What PostgreSQL refused: a statement, the command's connection, or the job's own. */
export type Refused = 'statement' | 'login' | 'own login';

const maxListed = 3;

/** @param candidates all of them, where `error` has only the first. */
export function describeError(error: PostgresError, refused: Refused, candidates: readonly string[]): string {
  const { sqlstate, meaning, isCause, file } = error;
  const names = (['table', 'column', 'constraint'] as const).flatMap((kind) =>
    error[kind] ? `${kind} ${quoted(error[kind])}` : [],
  );
  if (error.name) names.push(quoted(error.name));
  const reason = `${sqlstate}, ${meaning}${names.length > 0 ? ` (${names.join(', ')})` : ''}.`;
  if (refused === 'own login') return `PostgreSQL refuses the job’s own connection to that database: ${reason}`;
  const what = refused === 'login' ? 'the connection' : foreignText(file ?? 'a statement');
  if (!isCause) return `It may have failed for another reason, but before that PostgreSQL refused ${what}: ${reason}`;
  const among = candidates.length > 0 ? ` It may be in ${listed(candidates, 'or', maxListed)}.` : '';
  return `PostgreSQL refused ${what}: ${reason}${file || refused === 'login' ? '' : among}`;
}

/** The server's own text, for the tool output only. */
export const serverText = ({ sqlstate, message, detail, hint }: SeenError): string =>
  [`PostgreSQL error ${sqlstate}: ${message}`, detail && `DETAIL: ${detail}`, hint && `HINT: ${hint}`]
    .filter(Boolean)
    .join('\n');
