/** Each tool has its own way to sort the names in a folder. */
import type { RecordedMigration } from './record.ts';

interface Placed extends RecordedMigration {
  readonly name: string;
  readonly position: string;
  readonly ifLate: string;
}

export const sortable = (version: string): string =>
  version
    .split(/\D/)
    .map((part) => part.padStart(24, '0'))
    .join('.');

const datePrefix = /^((?:19|20)\d{6})(\d*\D)(.*)/;

/** Supabase's files have no marker, so only their folder shows that it knows them by their version. */
export const hasOnlyVersion = ({ folder, knownBy }: RecordedMigration): boolean =>
  !knownBy && folder.endsWith('supabase/migrations');

/** Supabase compares only the versions, so `20260301_a` precedes `20260301120000_b`: https://github.com/supabase/cli/pull/6038 */
export const sortText = (one: Placed): string => (hasOnlyVersion(one) ? one.name.replace(/^(\d+)_/, '$1!') : one.name);

/** dbmate, Prisma, Supabase and Knex sort as text, so `20260301_b` follows `20260201120000_a`. */
export function inToolOrder<M extends Placed>(own: M[], isKnexScript: (one: M) => boolean): M[] {
  const sortsAsText = (one: M): boolean =>
    one.knownBy === 'digits' ||
    hasOnlyVersion(one) ||
    (!one.knownBy && (one.name.endsWith('/migration.sql') || isKnexScript(one)));
  if (!own.some(sortsAsText)) return withEpochTimes(own);
  const hasOnlyDates = own.every(({ name }) => datePrefix.test(name) || !/^\d{9}/.test(name));
  return own.map((one) => {
    const [, day, time, rest = ''] = (hasOnlyDates && datePrefix.exec(sortText(one))) || [];
    return {
      ...one,
      sortsAsText: true,
      ...(day && { position: `${sortable(day)}${time} ${rest.replace(/\d+/g, sortable)}` }),
    };
  });
}

const utcPrefix = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d{3})_.*/;

/** node-pg-migrate sorts its UTC names among its epoch names by time. Another form of time shows another tool. */
function withEpochTimes<M extends Placed>(own: M[]): M[] {
  if (own.some(({ name, ifLate }) => ifLate === 'skipped' || /^2\d{12,15}\D/.test(name))) return own;
  const timeOf = ({ name }: M): number => Date.parse(name.replace(utcPrefix, '$1-$2-$3T$4:$5:$6.$7Z'));
  if (own.some((one) => utcPrefix.test(one.name) && !(timeOf(one) > 0))) return own;
  return own.map((one) =>
    one.position !== '' && utcPrefix.test(one.name)
      ? { ...one, position: `${sortable(String(timeOf(one)))} ${one.name}` }
      : one,
  );
}
