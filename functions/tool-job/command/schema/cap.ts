import {
  differenceLimits,
  isLoss,
  type SchemaChange,
  type SchemaDifference,
} from '../../../../shared/model/schema/difference.ts';

/** After the losses: what locks a table, then what can break running code. */
const order: readonly SchemaChange['is'][] = ['rewritten', 'retyped', 'renamed', 'dropped', 'altered', 'added'];

const rankOf = (change: SchemaChange): number => (isLoss(change) ? -1 : order.indexOf(change.is));

/** A table of unknown size comes after those with rows, and before the empty ones. */
const sizeOf = (change: SchemaChange): number => (rankOf(change) <= 0 ? (change.rows ?? 0.5) : 0);

/** A function's name has the types of its arguments, so it can be long. */
function shortened(text: string): string {
  const most = differenceLimits.nameLength;
  return text.length > most ? `${text.slice(0, most - 1).toWellFormed()}…` : text;
}

const withShortNames = (change: SchemaChange): SchemaChange => ({
  ...change,
  name: shortened(change.name),
  ...('from' in change && { from: shortened(change.from) }),
  ...('to' in change && { to: shortened(change.to) }),
});

/** The most important changes that fit the limits, in that order. */
export function capChanges(all: readonly SchemaChange[]): Pick<SchemaDifference, 'changes' | 'omitted'> {
  const sorted = all.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || sizeOf(b) - sizeOf(a) || Number(a.name > b.name) - Number(a.name < b.name),
  );
  let bytes = '[]'.length;
  const changes = sorted
    .slice(0, differenceLimits.changes)
    .map(withShortNames)
    .filter((change) => {
      bytes += Buffer.byteLength(`${JSON.stringify(change)},`);
      return bytes <= differenceLimits.bytes;
    });
  const rest = sorted.slice(changes.length);
  return { changes, ...(rest.length > 0 && { omitted: { changes: rest.length, losses: rest.filter(isLoss).length } }) };
}
