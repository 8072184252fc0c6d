/** Finds SQL files that goose or dbmate refuses for their name or markers. */
import type { KnownBy } from '../../model/ledger/migration-record.ts';
import { pathOf, sharedWith } from './conflicts.ts';
import { bytesOf, fileOf } from './migration.ts';
import type { Sources } from './parent-keys.ts';
import type { RecordedMigration } from './record.ts';

interface Rule {
  readonly knownBy: KnownBy;
  /** The tool's library may accept more than its program. */
  readonly program: string;
  readonly needs: string;
  isMet(name: string, text: string): boolean;
}

const goose = { knownBy: 'number', program: 'goose' } as const;
const dbmate = { knownBy: 'digits', program: 'dbmate' } as const;
/** Neither tool skips a block comment or a byte order mark. */
const hasOnlyComments = (text = ''): boolean => text.replace(/--.*/g, '').trim() === '';
const annotation = /^--\s*\+goose\s*(?:up|down|Statement(?:Begin|End)|no transaction|envsub o(?:n|ff))\s*$/i;
const count = (text: string, marker: RegExp): number => text.match(marker)?.length ?? 0;

const rules: readonly Rule[] = [
  { ...goose, needs: 'a name that starts with a positive number and `_`', isMet: (name) => /^0*[1-9]\d*_/.test(name) },
  {
    ...goose,
    needs: 'only one `-- +goose Up`',
    isMet: (_, text) => count(text, /^--\s*\+goose\s+up\s*$/gim) <= 1,
  },
  {
    ...goose,
    needs: 'a `StatementEnd` for each `StatementBegin`',
    isMet: (_, text) =>
      count(text, /^--\s*\+goose\s+StatementBegin/gim) === count(text, /^--\s*\+goose\s+StatementEnd/gim),
  },
  {
    ...goose,
    needs: '`-- +goose Up` before any SQL, byte order mark or `Down`',
    isMet: (_, text) => {
      const [above, way = ''] = text.split(/^--\s*\+goose\s+(up|down)\b/im);
      return hasOnlyComments(above) && /up/i.test(way);
    },
  },
  {
    ...goose,
    needs: 'a known, unindented annotation in each comment with `+goose`',
    isMet: (_, text) => (text.match(/^[ \t]*--.*\+goose.*/gm) ?? []).every((line) => annotation.test(line)),
  },
  {
    ...dbmate,
    needs: '`-- migrate:up` before any SQL or byte order mark, and then `-- migrate:down`',
    isMet: (name, text) => {
      const [above, up = ''] = text.split(/^--\s*migrate:up\b/m);
      return !/^\d/.test(name) || (hasOnlyComments(above) && /^--\s*migrate:down\b/m.test(up));
    },
  },
];

/** Ignores the parent's files, which the tool has accepted. */
export function whyMalformed(
  { tree, current, ofParent, commands }: Omit<Sources, 'recorded'>,
  ran: readonly RecordedMigration[],
): string | undefined {
  const accepted = sharedWith(current, [ofParent]);
  const files = current.filter((one) => one.name.endsWith('.sql') && !accepted.has(one));
  for (const { knownBy, program, needs, isMet } of rules.filter(({ program }) => commands.includes(program))) {
    const folders = new Set([...current, ...ran].filter((one) => one.knownBy === knownBy).map(({ folder }) => folder));
    const file = files.find((one) => folders.has(one.folder) && !isMet(one.name, bytesOf(tree, fileOf(one))));
    if (file) return `${program} would refuse ${pathOf(file)}, which needs ${needs}`;
  }
  return undefined;
}
