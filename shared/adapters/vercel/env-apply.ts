import { advised } from '../../errors/advice.ts';
import { withDetails, withoutDetails } from '../../errors/details.ts';
import { badResponse, codedError, hasCode, LockkeeperError, withHint } from '../../errors/error.ts';
import { classify } from '../../http/classify.ts';
import { sha256 } from '../../json/sha256.ts';
import type { OpCall } from '../../model/op/call.ts';
import { PartlyApplied } from '../../model/op/partly-applied.ts';
import type { Applied, LiveResource, Reading, ResourceChange } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { known, manyValues } from '../../plan/params/param.ts';
import { isPublicName, sensitiveNames } from '../params/sensitive.ts';
import { meaningOf } from '../servers/profiles.ts';
import { branchHint } from './preflight.ts';
import { reasonsIn, reasonsOf } from './refusal.ts';
import { isAt, keyOf, type LiveVariables, parseVariableKey, resourceAt, type VariableRecord } from './variable.ts';
import {
  createVariables,
  type RefusedVariable,
  updateVariable,
  type VariableWrite,
  withCustomTarget,
} from './variable-requests.ts';

type WrittenVariable = { readonly write: VariableWrite; readonly record: VariableRecord };

/**
 * Writes the changed variables. They take effect with the redeploy after the run's last write (P8).
 * Creates share one POST without `upsert`, which would silently overwrite a variable added since the read. Each update is a PATCH by id,
 * because `upsert` would recreate a deleted variable without an intent, or fail partway if a variable had gained targets.
 */
export async function applyVariables(
  params: ResolvedParams,
  reading: Reading<LiveVariables>,
  changes: readonly ResourceChange[],
  call: OpCall,
): Promise<Applied> {
  const creates = writesOf('create', params, changes);
  const updates = writesOf('update', params, changes);
  const written = await update(updates, reading.live, call, await create(creates, call));
  const resources = [
    ...new Map([...reading.resources, ...written.map(resourceOf)].map((resource) => [resource.key, resource])).values(),
  ];
  return { done: true, resources, created: creates.map(({ place }) => keyOf(place)), outputs: {} };
}

function writesOf(
  kind: 'create' | 'update',
  params: ResolvedParams,
  changes: readonly ResourceChange[],
): VariableWrite[] {
  const byName = new Map(manyValues(params, 'values'));
  const sensitive = sensitiveNames(params);
  return changes.flatMap((change) => {
    const place = change.kind === kind ? parseVariableKey(change.key) : undefined;
    const value = place && byName.get(place.name);
    return place === undefined || value === undefined
      ? []
      : [{ place, value: known(value, `values.${place.name}`), sensitive: sensitive.has(place.name) }];
  });
}

async function create(writes: readonly VariableWrite[], call: OpCall): Promise<WrittenVariable[]> {
  if (writes.length === 0) return [];
  const { records, refused } = await sendCreates(writes, call);
  const written = writes.flatMap((write) => {
    const record = records.find((one) => isAt(one, write.place));
    return record === undefined ? [] : [{ write, record }];
  });
  const left = writes.filter((write) => !written.some((one) => one.write === write));
  if (refused.length > 0 && refused.every((one) => reasonsFor(one).needsSensitive) && canBeSensitive(left))
    return [...written, ...(await create(left.map(asSensitive), call))];
  if (refused.length > 0 && refused.every(({ error }) => meaningOf(400, error.code) === 'busy')) {
    const message = 'vercel: another update of the project’s variables is in progress.';
    throwWithProgress(
      new LockkeeperError({ code: 'PROVIDER_AGAIN', message, details: { adapter: 'vercel', busy: true } }),
      written,
    );
  }
  if (refused.length > 0) throw rejectionError(refused, written);
  if (written.length === writes.length) return written;
  throw badResponse('vercel: the response lists some variables as neither created nor rejected.');
}

/** A rejected batch may still have created some variables, so `details.exists` is set only for a batch of one. */
async function sendCreates(writes: readonly VariableWrite[], call: OpCall): ReturnType<typeof createVariables> {
  try {
    return await createVariables(call, writes);
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError)) throw thrown;
    if (isRejection(thrown) && reasonsOf(thrown).needsSensitive && canBeSensitive(writes))
      return sendCreates(writes.map(asSensitive), call);
    if (isRejection(thrown) && reasonsOf(thrown).refusesBranch) throw withHint(thrown, branchHint);
    if (thrown.code !== 'PROVIDER_CONFLICT') throw thrown;
    const problem = withoutDetails(thrown.problem, 'exists');
    throw new LockkeeperError(writes.length === 1 ? withDetails(problem, { exists: true }) : problem, {
      cause: thrown,
    });
  }
}

const reasonsFor = ({ error }: RefusedVariable) => reasonsIn(`${error.code} ${error.message}`);
const isRejection = ({ code }: LockkeeperError): boolean => code === 'PROVIDER_INVALID' || code === 'PROVIDER_AUTH';

/** Whether Vercel converts or rejects other types where it requires sensitive ones, the result is the same. */
const canBeSensitive = (writes: readonly VariableWrite[]): boolean =>
  writes.some((write) => asSensitive(write).sensitive !== write.sensitive);
const asSensitive = (write: VariableWrite): VariableWrite => ({ ...write, sensitive: !isPublicName(write.place.name) });

/** Reports variable names and error codes only, because Vercel's messages can quote values. */
function rejectionError(refused: readonly RefusedVariable[], written: readonly WrittenVariable[]): LockkeeperError {
  const taken = refused
    .map(({ error }) => `${error.code} ${error.message ?? ''}`)
    .every((text) => classify(400, text, meaningOf(400, text)).exists);
  const named = refused.map(
    ({ error }) =>
      `${error.envVarKey ?? error.key ?? 'a variable'} (${/^\w{1,60}$/.test(error.code) ? error.code : 'refused'})`,
  );
  return new LockkeeperError({
    code: taken ? 'PROVIDER_CONFLICT' : 'PROVIDER_INVALID',
    message: `vercel: POST of ${refused.length + written.length} variables was refused for ${named.join(', ')}.`,
    ...(refused.some((one) => reasonsFor(one).refusesBranch) ? { hint: branchHint } : {}),
    details: {
      adapter: 'vercel',
      created: written.map(({ write }) => keyOf(write.place)),
      ...(taken && written.length === 0 ? { exists: true } : {}),
    },
  });
}

async function update(
  writes: readonly VariableWrite[],
  live: LiveVariables,
  call: OpCall,
  created: readonly WrittenVariable[],
): Promise<WrittenVariable[]> {
  const written = [...created];
  for (const write of writes) {
    const record = live[write.place.name];
    if (record === undefined)
      throw codedError('INTERNAL', `vercel: cannot update ${write.place.name} before reading it.`);
    const updated = await patchVariable(record, write, call).catch((error: unknown) =>
      throwWithProgress(error, written),
    );
    written.push({ write, record: updated });
  }
  return written;
}

function throwWithProgress(error: unknown, written: readonly WrittenVariable[]): never {
  const isRequeued = error instanceof LockkeeperError && error.code === 'PROVIDER_AGAIN';
  throw isRequeued && written.length > 0 ? new PartlyApplied(error, written.map(resourceOf)) : error;
}

async function patchVariable(record: VariableRecord, write: VariableWrite, call: OpCall): Promise<VariableRecord> {
  try {
    const updated = await updateVariable(call, record, write.value, write.sensitive ? 'sensitive' : 'encrypted');
    return (await withCustomTarget(call, write.place.target, [updated]))[0] ?? updated;
  } catch (thrown) {
    const needsSensitive = thrown instanceof LockkeeperError && isRejection(thrown) && reasonsOf(thrown).needsSensitive;
    if (needsSensitive && canBeSensitive([write])) return patchVariable(record, asSensitive(write), call);
    if (!hasCode(thrown, 'PROVIDER_NOT_FOUND')) throw thrown;
    throw new LockkeeperError(
      {
        code: 'PROVIDER_CONFLICT',
        message: `vercel: variable \`${write.place.name}\` was deleted since it was read.`,
        ...advised({ verb: 'apply', to: 'create it again' }),
        details: { adapter: 'vercel' },
      },
      { cause: thrown },
    );
  }
}

/** Hashes the value that was sent, because the response may contain ciphertext. `sensitive` variables keep their metadata hash. */
function resourceOf({ write, record }: WrittenVariable): LiveResource {
  const resource = resourceAt(record, write.place);
  return record.type === 'encrypted' ? { ...resource, hash: sha256(write.value) } : resource;
}
