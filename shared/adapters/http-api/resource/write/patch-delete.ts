import { advised } from '../../../../errors/advice.ts';
import { LockkeeperError, type Problem } from '../../../../errors/error.ts';
import { descendantsOf, isEmpty } from '../../../../json/members.ts';
import { deepMerge, withoutFields } from '../../../../json/pointer.ts';
import { sameJson } from '../../../../plan/params/value-tree.ts';
import { serverProfiles } from '../../../servers/profiles.ts';
import { sendKeepingUnmanaged } from '../../unmanaged/send.ts';
import type { Endpoint } from '../../write.ts';
import { jsonWith, type LiveObject } from '../find/locate.ts';
import type { ResourceSpec } from '../line/spec.ts';

interface Target {
  read(): Promise<LiveObject | undefined>;
  write(body: unknown): Promise<unknown>;
}

/** Fields that change with every write, even one that has no effect. */
const writeStamp =
  /^_*(etag|rev(ision)?|(lock_?|resource_?)?version|(date_?|last_?)?(updated?|modified|edited)(_?(at|on|by|time|date))?)$/i;

function withoutStamps(item: unknown): unknown {
  const stamps = descendantsOf(item).flatMap(({ name, pointer }) => (writeStamp.test(name) ? [pointer] : []));
  return withoutFields(item, stamps);
}

const hasValues = (item: unknown, body: unknown): boolean => sameJson(deepMerge(item, body), item);

/**
 * APIs accept a PATCH that matches nothing, so this checks its effect. An archived object stays readable: any change counts, and so does
 * an object that already has the body's values.
 * @throws LockkeeperError PARAM_INVALID if the object is as it was.
 */
export async function deleteByPatch(
  label: string,
  endpoint: Endpoint,
  body: unknown,
  { read, write }: Target,
): Promise<void> {
  const before = await read();
  if (before && serverProfiles.some((profile) => profile.erasesOnPatch?.(before.item)))
    await sendKeepingUnmanaged(
      {
        endpoint,
        encoding: 'json',
        section: 'update',
        // No object that a profile's `erasesOnPatch` accepts has masked fields.
        settings: { masked: 'send' },
        live: before.item,
        own: body ?? {},
        managed: [],
        declared: body,
      },
      { write, read: async () => (await read())?.item },
    );
  else await write(body);
  const after = before && (await read());
  if (!after || !sameJson(withoutStamps(before?.item), withoutStamps(after.item)) || hasValues(after.item, body))
    return;
  throw new LockkeeperError({
    code: 'PARAM_INVALID',
    message: `The API accepted the PATCH that should delete ${label}, but the object is unchanged.`,
    ...advised(
      {
        verb: 'retry',
        when: 'If the API deletes with a delay',
        note: 'Otherwise correct `delete.body`, and apply that first.',
      },
      { verb: 'forget', to: 'leave the object' },
    ),
  });
}

/** A line finds the object that its own delete archived, as when a pull request is reopened. */
export function archivedWarnings({ label, recall }: ResourceSpec, { item, id }: LiveObject): Problem[] {
  const { method, body: text = '{}' } = recall.remove ?? {};
  const body = jsonWith(text, id ?? '');
  if (method !== 'PATCH' || isEmpty(body) || !hasValues(withoutFields(item, recall.fields), body)) return [];
  const message = `${label} has the values of \`delete.body\`, so it may be archived.`;
  const hint = 'Reactivate it at the provider.';
  return [{ code: 'RESOURCE_NOT_READY', message, hint }];
}
