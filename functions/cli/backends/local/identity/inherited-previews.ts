/** A repository that takes over another's state numbers its pull requests from 1 again, and must not get the other's previews. */
import { codedError, type LockkeeperError } from '../../../../../shared/errors/error.ts';
import { listOf, record, text } from '../../../../../shared/json/shape.ts';
import { absent, type Item, type Table } from '../../../../../shared/ports/table.ts';
import { listScopes } from '../../../../../shared/store/keys/key-use.ts';
import { readLedger } from '../../../../../shared/store/ledger/ledger-line.ts';
import { assertReadableItem } from '../../../../../shared/table/damaged.ts';
import { type ScopeAddress, scopeAddress, scopeKey } from '../../../../../shared/table/keys.ts';
import { type Writer, write } from '../../../../../shared/table/write.ts';
import { repositoriesPartition } from './records.ts';

type PreviewAddress = Omit<ScopeAddress, 'plan'>;

/** The previews at the takeover, and the runs that created their resources. */
type Inherited = Readonly<Record<'scopes' | 'runs', string[]>>;

const isInherited = record({ scopes: listOf(text), runs: listOf(text) });

/**
 * Returns the refusal if the place has such a preview. The first call that may write records the previews that exist.
 * @param host the host's id of the repository that took over, if one did.
 */
export async function inheritedRefusal(
  writer: Writer,
  host: string | undefined,
  place: PreviewAddress,
  access: 'read' | 'write',
): Promise<LockkeeperError | undefined> {
  if (host === undefined) return undefined;
  const key = { pk: repositoriesPartition, sk: `INHERITED#${place.repository}#${host}` };
  const item = await writer.table.get(key);
  if (item) assertReadableItem(item, `Item ${key.pk} ${key.sk}`, 1, isInherited);
  const { scopes, runs } =
    (item as (Inherited & Item) | undefined) ?? (await previewsOf(writer.table, place.repository));
  if (!item && access === 'write') {
    const { won } = await write(writer, key, { put: { format: 1, scopes, runs } }, absent);
    if (!won) return inheritedRefusal(writer, host, place, access);
  }
  for (const scope of scopes.filter((one) => one === scopeKey({ ...scopeAddress(one), ...place })))
    if ((await creatingRuns(writer.table, scope)).some((run) => runs.includes(run)))
      return inheritedError(scopeAddress(scope));
  return undefined;
}

async function previewsOf(table: Table, repository: string): Promise<Inherited> {
  const previews = (await listScopes(table, [repository])).filter(({ scope }) => /^pr-\d+$/.test(scope));
  const found: Inherited = { scopes: [], runs: [] };
  for (const scope of previews.map((one) => scopeKey(one))) {
    const runs = await creatingRuns(table, scope);
    if (runs.length > 0) found.scopes.push(scope);
    found.runs.push(...new Set(runs));
  }
  return found;
}

const creatingRuns = async (table: Table, scope: string): Promise<string[]> =>
  (await readLedger(table, scope)).flatMap(({ entries }) => entries.map(({ run }) => run));

function inheritedError({ plan, environment, scope }: ScopeAddress): LockkeeperError {
  const pullRequest = Number(scope.slice('pr-'.length));
  return codedError(
    'STATE_IDENTITY',
    `The preview ${scope} belongs to a pull request of the repository that had this state before, so it was left as it is.`,
    'While it exists, only pull requests with other numbers get a preview.',
    { verb: 'destroy', scope: { plan, environment, pullRequest }, to: 'delete it' },
  );
}
