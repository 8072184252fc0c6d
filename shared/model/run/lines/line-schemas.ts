/** Keeps what a line's command did to its database through the run's later rounds, in which the line is unchanged. */
import { isDeepStrictEqual } from 'node:util';
import type { SchemaRecord } from '../../schema/difference.ts';
import type { RunLine } from './run-line.ts';

/** A command runs again in the same run only after an interruption or an edit. */
const maxSchemas = 3;

/** One for each time that the command ran in this run, oldest first. A result that was carried over counts once. */
export function schemasOf({ schemas = [], phase, applied, result }: RunLine): readonly SchemaRecord[] {
  const ran = phase === 'planning' ? undefined : (applied ?? result);
  const own = ran?.kind === 'command' ? ran.record.schema : undefined;
  return !own || isDeepStrictEqual(own, schemas.at(-1)) ? schemas : [...schemas, own].slice(-maxSchemas);
}
