/** The words for a change to a database's schema. Every channel, and a rule's reason, takes them from here. */

import { type Alteration, isLoss, type SchemaChange } from '../../model/schema/difference.ts';
import { foreignText } from '../../text/quoted.ts';
import { plain } from './escape.ts';
import { count } from './labels.ts';

export interface Wording {
  /** `past` is for what a run did. Defaults to `present`, for what a release would do. */
  readonly tense?: 'present' | 'past';
  /** The environment whose rows were counted, if they are not those of the database in question. */
  readonly rowsOf?: string | undefined;
}

/** A name as code in a message. A backtick of its own would end the code, so it gets the look-alike that Slack shows. */
export const nameText = (name: string): string => foreignText(`\`${plain(name, 200).replaceAll('`', 'ˋ') || '""'}\``);

const pastForms = {
  adds: 'added',
  allows: 'allowed',
  changes: 'changed',
  drops: 'dropped',
  empties: 'emptied',
  leaves: 'left',
  renames: 'renamed',
  requires: 'required',
  rewrites: 'rewrote',
} as const;

type Phrase = readonly [verb: keyof typeof pastForms, rest: string];

export const alterations: Readonly<Record<Alteration, (object: string) => Phrase>> = {
  'not-null': (object) => ['requires', `a value in ${object} (NOT NULL)`],
  nullable: (object) => ['allows', `NULL in ${object}`],
  default: (object) => ['changes', `the default of ${object}`],
  definition: (object) => ['changes', object],
  invalid: (object) => ['leaves', `${object} invalid (drop it before a retry)`],
};

type Phrases = {
  readonly [Is in SchemaChange['is']]: (object: string, change: SchemaChange & { is: Is }) => Phrase;
};

const phrases: Phrases = {
  added: (object) => ['adds', object],
  dropped: (object) => ['drops', object],
  emptied: (object) => ['empties', object],
  rewritten: (object) => ['rewrites', `${object} under an exclusive lock`],
  renamed: (_object, change) => [
    'renames',
    `${objectText({ ...change, name: change.from })} to ${nameText(change.name)}`,
  ],
  retyped: (object, { from, to }) => ['changes', `${object} from ${nameText(from)} to ${nameText(to)}`],
  altered: (object, { how }) => alterations[how](object),
};

/** A column is the one kind that goes without saying. */
const objectText = (change: Pick<SchemaChange, 'kind' | 'name'>): string =>
  `${change.kind === 'column' ? '' : `${change.kind} `}${nameText(change.name)}`;

/** A clause in lower case, such as "drops `users.legacy`, about 50,000 rows". Only losses and rewrites count their rows. */
export function schemaChangeText(change: SchemaChange, wording: Wording = {}): string {
  const { tense = 'present', rowsOf } = wording;
  const phrase = phrases[change.is] as (object: string, change: SchemaChange) => Phrase;
  const [verb, rest] = phrase(objectText(change), change);
  const clause = `${tense === 'past' ? pastForms[verb] : verb} ${rest}`;
  if (change.rows === undefined) return isLoss(change) ? `${clause}, row count unknown` : clause;
  if (!isLoss(change) && change.is !== 'rewritten') return clause;
  return `${clause}, ${rowsText(change.rows)}${rowsOf === undefined ? '' : ` in ${nameText(rowsOf)}`}`;
}

/** PostgreSQL's count is an estimate, so it keeps two digits, and none is no promise of an empty table. */
function rowsText(rows: number): string {
  const rounded = Number(Math.round(rows).toPrecision(2));
  if (rounded === 0) return 'estimated at no rows';
  return `about ${rounded.toLocaleString('en-US')} ${rounded === 1 ? 'row' : 'rows'}`;
}

/** Such as `0.4 s`, `12 s` or `3 min 5 s`. */
export function durationText(ms: number): string {
  if (ms < 100) return 'under 0.1 s';
  if (ms < 9950) return `${(ms / 1000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1000);
  const parts = [
    [Math.floor(seconds / 3600), 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ] as const;
  return parts.flatMap(([n, unit]) => (n === 0 ? [] : `${n} ${unit}`)).join(' ');
}

const ageUnits = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

/** Such as `3 hours`. Undefined for less than a minute. */
export function ageText(ms: number): string | undefined {
  const [unit, size] = ageUnits.find(([, one]) => ms >= one) ?? [];
  return unit && size && count(Math.round(ms / size), unit);
}
