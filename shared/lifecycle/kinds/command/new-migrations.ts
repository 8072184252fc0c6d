import { notSharedWith, pairMigrations } from '../../../engine/migrations/history/pairs.ts';
import { fileOf, targetOf } from '../../../engine/migrations/model/migration.ts';
import { hasRun, type RecordedMigration } from '../../../engine/migrations/model/record.ts';
import { storeUserReadableObject, toolOutputPrefix } from '../../../iac/jobs/stored-object.ts';
import { decodeText } from '../../../input/decode.ts';
import type { NewMigrations } from '../../../model/ledger/migration-record.ts';
import { maskUrlPasswords } from '../../../redact/url-passwords.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { foreignText } from '../../../text/quoted.ts';
import type { MigratingLine } from './earlier-migrations.ts';

const [maxFiles, maxCharacters] = [20, 50_000];

/**
 * Stores the text of the migrations that the line is not known to have run. The run's secrets must be registered already.
 * A repeated step stores another object, and the unreferenced one expires.
 */
export async function storeNewMigrations(
  ports: Pick<Ports, 'objects' | 'keys' | 'ids' | 'redactor'>,
  line: string,
  { run, tree, current }: MigratingLine,
  recorded: readonly RecordedMigration[],
): Promise<NewMigrations | undefined> {
  const ran = recorded.filter((file) => hasRun(file) && !file.isUncertain);
  const added = notSharedWith(current, [ran]);
  if (added.length === 0) return undefined;
  const [shown, earlier] = [added.slice(-maxFiles), pairMigrations(current, ran)];
  const mask = (text: string): string => maskUrlPasswords(ports.redactor.mask(text));
  const texts = shown.map((file) => {
    const body = tree.files.get(targetOf(tree, fileOf(file)))?.body;
    const text = body && decodeText(body);
    // A database ends a comment at a lone carriage return, so the page must break the line there too.
    return text === undefined ? null : shortened(mask(text).replaceAll(/\r\n?/g, '\n'));
  });
  const folder = `${toolOutputPrefix}${run.id}/${line}/migrations/`;
  return {
    files: shown.map((file) => ({
      path: foreignText(mask(fileOf(file))),
      ...(earlier.has(file) && { isEdited: true as const }),
    })),
    omitted: added.length - shown.length,
    texts: await storeUserReadableObject(ports, folder, ports.ids.fresh(), Buffer.from(JSON.stringify(texts))),
  };
}

function shortened(text: string): string {
  const rest = text.length - maxCharacters;
  if (rest <= 0) return text;
  return `${text.slice(0, maxCharacters).toWellFormed()}\n… ${rest.toLocaleString('en')} more characters are not shown. Read the rest in the repository.`;
}
