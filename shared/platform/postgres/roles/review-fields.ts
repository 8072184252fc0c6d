/**
 * What the review role reads of production's items, under their stored names. Fields are listed one by one, so that a
 * new one stays private. No fingerprint and no ciphertext is among them.
 */
import pg from 'pg';

/** Turns the SQL for a stored `jsonb` value into the SQL for what is shown of it. Null if nothing is. */
type Shown = (from: string) => string;

const whole: Shown = (from) => from;
const onlyText: Shown = (from) => `CASE WHEN jsonb_typeof(${from}) = 'string' THEN ${from} END`;

/** Stands in for a field that readers require. */
const replacedBy =
  (value: unknown): Shown =>
  (from) =>
    `CASE WHEN ${from} IS NOT NULL THEN ${pg.escapeLiteral(JSON.stringify(value))}::jsonb END`;

/** @param names the fields that are shown whole, separated by spaces. */
function fields(names: string, others: Readonly<Record<string, Shown>> = {}): Shown {
  const all = [...(names.match(/\w+/g) ?? []).map((name) => [name, whole] as const), ...Object.entries(others)];
  return (from) => {
    const pairs = all.map(([name, shown]) => `'${name}', ${shown(`(${from} -> '${name}')`)}`);
    return `CASE WHEN ${from} IS NOT NULL THEN jsonb_strip_nulls(jsonb_build_object(${pairs.join(', ')})) END`;
  };
}

const each =
  (shown: Shown): Shown =>
  (from) =>
    `CASE WHEN ${from} IS NOT NULL THEN (SELECT coalesce(jsonb_agg(${shown('member')} ORDER BY place), '[]')
       FROM jsonb_array_elements(${from}) WITH ORDINALITY AS members (member, place)) END`;

const noCiphertext = replacedBy('');
const stateVersion = fields('lineage serial');
const seenState = fields('location lineage serial resources providers parts fixed sequence scope unsure lost');
const stackInputs = { root: fields('path varFiles stack name backend'), sealed: noCiphertext, seen: seenState };

const stack = fields('tool version commit begun fresh made unverified takesOver', {
  ...stackInputs,
  state: stateVersion,
  before: fields('tool version commit', stackInputs),
  baseline: fields('commit', {
    inputs: replacedBy({ key: '', mac: '' }),
    sealed: noCiphertext,
    keyless: fields('inputs outputs'),
  }),
  unsaved: each(fields('run commit line serial mayBeLater')),
  succeeds: fields('entries run isOtherLine'),
});

/** The engine stores no label, id or `recall` that holds a secret. */
const entry = fields(
  `adapter op opVersion account key label id recall createdBy run fence sequence updatedBy cleanAt begunAt
   kept nowKept parent orphan use takenFrom`,
  {
    provider: fields('', { account: onlyText, region: onlyText }),
    recipe: fields('name locator'),
    stack,
    command: fields(''),
    action: fields('run at'),
    manual: fields('title how at'),
  },
);

const ledgerLine = fields('format line adapter op needs writes wrote protected version fence lastRun born', {
  entries: each(entry),
  external: fields('token purpose run round phase started deadline stack fence ended'),
  left: fields('run token at did cause unsavedState mayBeUnsaved imported done notDone made', {
    state: stateVersion,
    seen: seenState,
  }),
});

const head = fields('format repo order address version fence receipt tombstone settled settledBefore', {
  history: each(fields('sha at partial')),
});

const person = fields('name through');
const hold = fields('format id plan environment scope state upstream at commit authors lifted', {
  cause: fields('is by reason live everyPlan run pullRequest undone to lines'),
  refused: each(replacedBy('')),
  votes: replacedBy([]),
});

interface ShownKind {
  /** The starts of its partition key and its sort key. */
  readonly pk: string;
  readonly sk: string;
  readonly shown: Shown;
}

export const shownKinds: readonly ShownKind[] = [
  { pk: 'SCOPE#', sk: 'LEDGER#', shown: ledgerLine },
  { pk: 'SCOPE#', sk: 'HEAD', shown: head },
  { pk: 'SCOPE#', sk: 'ACCEPT#', shown: fields('format kind line at until said usedBy writeId', { by: person }) },
  { pk: 'CLAIM#', sk: 'CLAIM', shown: fields('format writeId scope line users') },
  { pk: 'STATE#', sk: 'STATE', shown: fields('format writeId stacks deleted') },
  { pk: 'ENV#', sk: 'FREEZE', shown: fields('format environment reason until at lifted start', { by: person }) },
  { pk: 'ENV#', sk: 'HOLD#', shown: hold },
  { pk: 'REPOSITORIES', sk: 'ID#', shown: fields('format id addresses declared host') },
  { pk: 'MOVED#', sk: 'MOVED', shown: fields('format step copy other flags at') },
];
