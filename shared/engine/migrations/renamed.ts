/** Some tools do not record a file's name, so renaming it changes nothing for them. */
import type { RecordedMigration } from './record.ts';

/** Alembic records the id in the text. goose and dbmate record the number that starts the name. */
export function knownBy(path: string, text: string): RecordedMigration['knownBy'] {
  if (path.endsWith('.sql')) return /^-- *(?:\+goose up|migrate:up)\b/im.test(text) ? 'version' : undefined;
  const isRevision = path.endsWith('.py') && /^down_revision\b/m.test(text) && /^revision\b[^=\n]*= *["']/m.test(text);
  return isRevision ? 'revision' : undefined;
}

const versionOf = ({ name = '' }: RecordedMigration): string | undefined => /^\d+(?=_)/.exec(name)?.[0];

/** Whether two files with the same folder and text are one migration to their tool. */
export function isRenamed(one: RecordedMigration, other: RecordedMigration): boolean {
  const by = one.knownBy ?? other.knownBy;
  return by === 'revision' || (by === 'version' && versionOf(one) !== undefined && versionOf(one) === versionOf(other));
}
