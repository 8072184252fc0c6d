/** Finds SQL files that goose or dbmate refuses for their name or markers. */
import type { KnownBy } from '../../model/ledger/migration-record.ts';
import { pathOf, sharedWith } from './conflicts.ts';
import { contentOf, fileOf } from './list.ts';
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
const count = (text: string, marker: RegExp): number => text.match(marker)?.length ?? 0;

const rules: readonly Rule[] = [
  { ...goose, needs: 'a name that starts with a positive number and `_`', isMet: (name) => /^0*[1-9]\d*_/.test(name) },
  {
    ...goose,
    needs: 'one `-- +goose Up`',
    isMet: (_, text) => count(text, /^--\s*\+goose\s+up\s*$/gim) === 1,
  },
  {
    ...goose,
    needs: 'a `StatementEnd` for each `StatementBegin`',
    isMet: (_, text) =>
      count(text, /^--\s*\+goose\s+StatementBegin/gim) === count(text, /^--\s*\+goose\s+StatementEnd/gim),
  },
  {
    knownBy: 'digits',
    program: 'dbmate',
    needs: '`-- migrate:up` and `-- migrate:down`',
    isMet: (name, text) => !/^\d/.test(name) || /^--\s*migrate:up\b[\s\S]*^--\s*migrate:down\b/m.test(text),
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
    const file = files.find((one) => folders.has(one.folder) && !isMet(one.name, contentOf(tree, fileOf(one))));
    if (file) return `${program} would refuse ${pathOf(file)}, which needs ${needs}`;
  }
  return undefined;
}
