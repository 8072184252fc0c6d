/** Advice for failed requests that running again does not fix. */
import { LockkeeperError, withHint } from '../../../../errors/error.ts';
import { valueAt } from '../../../../json/pointer.ts';
import { explained } from '../../../servers/profiles.ts';
import { statusOf } from '../../status-errors.ts';
import type { ResourceSpec } from '../line/spec.ts';

const missingParent = 'Check the names and IDs that the line puts in this path, and `base_url`.';

/** @param hasEarlier whether the line has recorded another object, which stays until it is pruned. */
export function explainCreate(thrown: unknown, { create }: ResourceSpec, hasEarlier: boolean): unknown {
  if (!(thrown instanceof LockkeeperError)) return thrown;
  if (thrown.code === 'PROVIDER_NOT_FOUND') return withHint(thrown, missingParent);
  const known = explained(thrown, { kind: 'create' });
  if (known !== thrown) return known;
  if (hasEarlier && ['PROVIDER_INVALID', 'PROVIDER_CONFLICT'].includes(thrown.code))
    return withHint(
      thrown,
      'If the line’s earlier object is in the way, give the line a new `id`, apply, prune the old line, and apply again. Otherwise correct the rejected value.',
    );
  if (create.method === 'PATCH' && statusOf(thrown) === 500)
    return withHint(thrown, 'If several lines write to this path at once, order them with `depends_on`.', {
      verb: 'retry',
      when: 'Otherwise',
    });
  return thrown;
}

export function explainRead(thrown: unknown, { recall }: ResourceSpec): unknown {
  if (!(thrown instanceof LockkeeperError)) return thrown;
  if (thrown.code === 'PROVIDER_NOT_FOUND') return withHint(thrown, missingParent);
  if (thrown.code !== 'PROVIDER_INVALID') return thrown;
  const status = statusOf(thrown);
  if (recall.find || recall.read_graphql || ![400, 422].includes(status)) return thrown;
  const hint = `Check the names in the path. If this is the API’s answer for a missing object, an \`http.resource\` line needs \`gone_status: [${status}]\`.`;
  return withHint(thrown, hint);
}

const lostHints = {
  created:
    'Check that `find` and `read` name it as the API stores it, for example in lower case. A `read` that returns no body counts as missing: replace it with `find` on a list. If the object exists at the provider, delete it there before you apply again: a destroy may leave it.',
  written:
    'Check it at the provider, and check `find` and `read`. Some APIs delete an object whose list is emptied: in that case, remove the line.',
} as const;

export const notFoundAfter = ({ label, create }: ResourceSpec, write: keyof typeof lostHints): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `${label} was ${write} but could not be found afterwards.`,
    hint: lostHints[write],
    ...(write === 'created' && { details: { path: create.path } }),
  });

export function storedDifferently(
  { label, key }: ResourceSpec,
  fields: readonly string[],
  item: unknown,
): LockkeeperError {
  const order = fields.some((field) => Array.isArray(valueAt(item, field))) ? ' name a reordered list in `sets`,' : '';
  return new LockkeeperError({
    code: 'PROVIDER_RESPONSE',
    message: `${label} was written, but the API returns different values for ${fields.join(', ')}.`,
    hint: `Write the values as the API stores them: for example, quote numbers that it stores as text. Except in a built-in recipe, you can also move write-only fields to \`create.body\`,${order} or list a field’s second name in \`update.omit\`.`,
    details: { key, fields },
  });
}
