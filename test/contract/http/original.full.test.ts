import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Json } from '../../../infra/simulator/kit/message.ts';
import { mergePatch } from '../../../infra/simulator/rest/objects.ts';
import { isWithin, withoutFields, withValueAt } from '../../../shared/json/pointer.ts';
import type { Previous } from '../../../shared/model/op/resource.ts';
import { type Api, connect, thing } from './harness.ts';

const updates = {
  put: { update: { method: 'PUT' }, store: (_: Json, body: Json) => body },
  merge: { update: { method: 'PATCH', content_type: 'application/merge-patch+json' }, store: mergePatch },
};
const declared = fc
  .tuple(fc.subarray(['owner', 'tier']), fc.oneof(fc.constant(['limits']), fc.subarray(['/limits/cpu', '/limits/net'])))
  .map((groups) => groups.flat())
  .filter(({ length }) => length > 0);
const edited = fc.subarray(['owner', 'tier', '/limits/cpu', '/limits/disk', '/limits/net', '/limits/gpu']);

it.each(Object.entries(updates))(
  '%s: a removal undoes every version of a line, and keeps edits of dropped fields',
  async (_, { update, store }) => {
    const property = fc.property(
      fc.array(declared, { minLength: 1, maxLength: 4 }),
      edited,
      async (versions, edits) => {
        let object: unknown = { owner: 'kim', limits: { cpu: 'one', disk: 'two' } };
        let theirs = object;
        const api: Api = async (request) => {
          if (request.method !== 'GET') object = store(object as Json, (await request.json()) as Json);
          return Response.json(object);
        };
        const lines = versions.map((names, at) => {
          const fields = Object.fromEntries(names.map((name) => [name, name === 'limits' ? { cpu: at, net: at } : at]));
          return connect(api, { ...thing, update, fields });
        });
        let original: Previous | undefined;
        for (const { op, params, read, apply } of lines) {
          const current = op.capture?.('', await read(), params) as Previous;
          original = op.extendOriginal?.(original ?? current, current, params);
          await apply();
        }
        for (const field of edits.filter((one) => !versions.at(-1)?.some((name) => isWithin(one, name))))
          [object, theirs] = [object, theirs].map((one) =>
            field === 'owner' ? withoutFields(one, [field]) : withValueAt(one, field, 'by hand'),
          );

        const { op, call, live } = lines.at(-1) as (typeof lines)[number];
        const rest = (await op.compareOriginal?.(await live(), original as Previous, call))?.rest as Previous;
        await op.restore?.(await live(), rest, call);

        expect(object).toEqual(theirs);
        expect(await op.whyNotRestored?.(await live(), rest, call)).toBeUndefined();
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 2000 });
  },
);
