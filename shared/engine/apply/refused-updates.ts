/** Takes back the intents of updates that the provider or the op refused, so that they are not reported as possibly written. */
import { failedRequest } from '../../errors/details.ts';
import { isRetryableError, LockkeeperError } from '../../errors/error.ts';
import type { ProviderHttp } from '../../http/request.ts';
import { type Entry, entryOf } from '../../model/ledger/entry.ts';
import type { ApplyContext, EvaluatedResource } from '../inspect/ownership/context.ts';
import { toLookupTarget } from './intents.ts';
import { saveEntries } from './record-intents.ts';

function isRefusal(thrown: unknown): boolean {
  if (!(thrown instanceof LockkeeperError)) return false;
  const { status = 0, embedded } = failedRequest(thrown);
  return status >= 400 && status < 500 && status !== 408 && !embedded && !isRetryableError(thrown);
}

interface WatchedWrites {
  readonly http: ProviderHttp;
  /** Whether the provider refused every write, or the op refused its parameters before it sent one. */
  allRefused(error: LockkeeperError): boolean;
}

export function watchWrites(http: ProviderHttp): WatchedWrites {
  let [sent, refused] = [0, 0];
  return {
    allRefused: ({ code }) => refused === sent && (sent > 0 || code === 'PARAM_INVALID'),
    http: {
      send(request) {
        if (request.readOnly ?? request.method === 'GET') return http.send(request);
        sent += 1;
        return http.send(request).catch((thrown: unknown) => {
          if (isRefusal(thrown)) refused += 1;
          throw thrown;
        });
      },
    },
  };
}

/** A refusal alone proves nothing: it may answer the repeat of a request whose response was lost, or follow a partial write. */
async function isUntouched({ op, call }: ApplyContext, { verdict, live, change }: EvaluatedResource): Promise<boolean> {
  if (verdict.do !== 'update' || verdict.pointer || op.promotes !== undefined) return false;
  if (!live || live.writeOnly || live.opaque || change.hash === live.hash) return false;
  try {
    const now = await op.lookup(toLookupTarget(live), call);
    return now?.id === live.id && now.hash === live.hash && !now.moved;
  } catch (thrown) {
    if (thrown instanceof LockkeeperError) return false;
    throw thrown;
  }
}

/** An adoption stays recorded, so that the corrected line needs no second `adopt`. */
function withoutWrite(adoption: Entry): Entry {
  const { expectedFingerprint: _expected, begunAt: _begunAt, updatedBy: _by, previous: _previous, ...entry } = adoption;
  return entry;
}

/** @param before the job before its intents were recorded. The marks of an earlier, interrupted write are in it, and stay. */
export async function dropRefusedUpdates(
  before: ApplyContext,
  begun: ApplyContext,
  writes: readonly EvaluatedResource[],
): Promise<ApplyContext> {
  const entries: Entry[] = [];
  for (const resource of writes) {
    const intent = entryOf(begun.ledger, resource.identity);
    if (intent && (await isUntouched(begun, resource)))
      entries.push(entryOf(before.ledger, resource.identity) ?? withoutWrite(intent));
  }
  return entries.length === 0 ? begun : { ...begun, ledger: await saveEntries(begun, entries) };
}
