import type { Expected, ExpectedVariables } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { text } from './connection.ts';
import { expressionAt } from './expressions.ts';

const failsIfUnset = /(?:^\w+ = |\.from_object\()(?:os\.environ\[|(?:env(?:\.\w+)?|config)\()["']([A-Z]\w*)["'][\])]/gm;
const noneIfUnset = /^\w+ = os\.(?:environ\.get|getenv)\(["']([A-Z]\w*)["']\)(?! or )/gm;

/** Values for settings that only matter to serving requests. */
const standIns = new Map<string, Expected>([
  // A plan holds no literal secret. This one is random, and the job has it already.
  ['SECRET_KEY', { is: 'part', part: 'password' }],
  ['ALLOWED_HOSTS', text('localhost')],
]);

/**
 * The variables that Python settings may need in order to load, unless a `.env` file of the checkout has them.
 * @param prefix what the framework's projects often put before a variable's name.
 */
export function otherSettings(
  folder: ProjectFolder,
  code: string,
  given: ExpectedVariables,
  prefix = '',
): { readonly standIns: ExpectedVariables; readonly notes: string[] } {
  const inCheckout = committedVariables(folder);
  const unset = (pattern: RegExp): string[] =>
    [...new Set([...code.matchAll(pattern)].map(([, name = '']) => name))].filter(
      (name) => !(name in given) && !inCheckout.includes(name),
    );
  const filled = Object.fromEntries(
    [failsIfUnset, noneIfUnset].flatMap(unset).flatMap((name) => {
      const value = standIns.get(name.startsWith(prefix) ? name.slice(prefix.length) : name);
      return value ? [[name, value]] : [];
    }),
  );
  // Settings can declare a default elsewhere, as in `environ.Env(DEBUG=(bool, False))`.
  const hasDefault = (name: string): boolean => new RegExp(`[(,]\\s*${name}\\s*=\\s*\\(\\s*\\w+,`).test(code);
  const missing = unset(failsIfUnset).filter((name) => !(name in filled) && !hasDefault(name));
  return { standIns: filled, notes: missingNotes(missing) };
}

const committedVariables = (folder: ProjectFolder): string[] =>
  [folder, folder.top()].flatMap(({ dotenv, isIgnored }) => (isIgnored('.env') ? [] : (dotenv.get('.env') ?? [])));

/** Names the variables that a Zod schema in a JavaScript configuration requires. */
export function schemaNotes(folder: ProjectFolder, code: string, given: ExpectedVariables): string[] {
  const known = [...Object.keys(given), ...committedVariables(folder)];
  const required = [...code.matchAll(/\b([A-Z][A-Z0-9_]+):(?=\s*z\s*\.)/g)]
    .filter(({ 0: key, index }) => !/\.(optional|nullish|default|catch)\(/.test(expressionAt(code, index + key.length)))
    .map(([, name = '']) => name);
  return missingNotes([...new Set(required)].filter((name) => !known.includes(name)));
}

/** A scan of the text cannot tell whether a read is guarded, so the note demands nothing. */
export function missingNotes(names: readonly string[]): string[] {
  const note = `Its settings also read ${names.join(', ')}. If the migration fails without them, add them to its line's \`env\`.`;
  return names.length > 0 ? [note] : [];
}
