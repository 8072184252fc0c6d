/** Some tools do not record a file's name, so renaming it changes nothing for them. */
import type { KnownBy } from '../../model/ledger/migration-record.ts';
import { hasOnlyVersion } from './order.ts';
import type { RecordedMigration } from './record.ts';

/** Tells from a file's text how its tool identifies it. The caller recognizes Drizzle's files by their journal. */
export function knownBy(path: string, text: string): KnownBy | undefined {
  if (path.endsWith('.py'))
    return /^down_revision\b/m.test(text) && /^revision\b[^=\n]*= *["']/m.test(text) ? 'revision' : undefined;
  if (!path.endsWith('.sql')) return undefined;
  if (/^-- *\+goose up\b/im.test(text)) return 'number';
  return /^-- *migrate:up\b/m.test(text) ? 'digits' : undefined;
}

/** The part of the name that must stay. A revision and a time are part of the digest instead. */
const keptPart: Readonly<Record<KnownBy, RegExp>> = {
  revision: /^()/,
  time: /^()/,
  number: /^0*(\d+)_/,
  digits: /^(\d+)/,
};

const isPlainVersion = (one: RecordedMigration): boolean => hasOnlyVersion(one) && /^\d+_.*\.sql$/.test(one.name ?? '');

/** Whether the tool treats two files as the same migration. They must have the same digest. */
export function isRenamed(one: RecordedMigration, other: RecordedMigration): boolean {
  const [by, otherBy] = [one, other].map((file) => (isPlainVersion(file) ? 'digits' : file.knownBy));
  // A name such as `2_b.sql.disabled` hides the file from its tool.
  if (!by || by !== otherBy || one.doubt === 'unclear' || other.doubt === 'unclear') return false;
  const [now, before] = [one, other].map(({ name = '' }) => keptPart[by].exec(name)?.[1]);
  return now !== undefined && now === before;
}
