import { z } from 'zod';
import type { CredentialSpec } from '../../http/credential.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { valueAt } from '../../json/pointer.ts';
import type { Params, ProviderBlock } from '../../model/config/plan.ts';
import type { Connection, OpCall } from '../../model/op/call.ts';
import { isValue, type ResolvedParams, type Value } from '../../model/op/value.ts';
import { known } from '../../plan/params/param.ts';
import { fromForm, scalar, templateText } from '../../plan/value-forms.ts';
import { get } from '../http/requests.ts';
import { connection, providerFor } from '../http-api/api-block.ts';
import { expandPath } from '../http-api/placeholders.ts';
import { fieldName, path as requestPath } from '../http-api/request-params.ts';
import { orGone } from '../http-api/status-errors.ts';

export const verify = z
  .strictObject({
    api: z.string().min(1).describe('Name of an API under `providers.manual`.'),
    path: requestPath,
    match: z.record(fieldName, z.union([scalar, templateText, fromForm])).optional(),
    absent_status: z.array(z.int().min(400).max(599)).optional(),
  })
  .describe(
    'GET request that checks the step on every run: `{ api, path, match, absent_status }`. The step is done if it succeeds and all `match` fields match. 404 or an `absent_status` means not done. A confirmation overrides the check. A run that waits does not poll it.',
  );

/** Narrows the provider block to the `verify` API. Empty if the line has no `verify`. */
export function providerOf(
  blocks: ProviderBlock,
  { verify: check }: Params,
  variableOf: (name: string) => string | undefined,
): ProviderBlock {
  return isPlainMap(check) ? providerFor(blocks, check as Params, variableOf, 'manual') : {};
}

/** A step without `verify` sends no requests, so it gets a dummy URL. */
export function connectionOf(narrowed: ProviderBlock, credential: (spec: CredentialSpec) => string): Connection {
  return Object.keys(narrowed).length === 0
    ? { baseUrl: 'https://nowhere.invalid', headers: {} }
    : connection(narrowed, credential);
}

/** Whether the API shows the step as done. Undefined if the line has no `verify`. */
export async function verifyStep(given: ResolvedParams, call: OpCall): Promise<boolean | undefined> {
  const check = given['verify'] as ResolvedParams | undefined;
  if (check === undefined) return undefined;
  const vars = Object.entries((given['vars'] ?? {}) as ResolvedParams).flatMap(([name, value]) =>
    isValue(value) ? [[name, known(value, name)] as const] : [],
  );
  const path = expandPath(known(check['path'] as Value, 'verify.path'), Object.fromEntries(vars));
  const answer = await orGone(
    get(call, path, z.unknown()).then((found) => ({ found })),
    statusesIn(check),
  );
  if (answer === undefined) return false;
  return Object.entries((check['match'] ?? {}) as Record<string, Value>).every(([at, wanted]) => {
    const found = valueAt(answer.found, at);
    return found !== undefined && wanted.kind === 'known' && canonicalJson(found) === canonicalJson(wanted.value);
  });
}

const statusesIn = (check: ResolvedParams): readonly number[] => {
  const listed = check['absent_status'];
  return Array.isArray(listed) ? listed.map((one) => Number(known(one as Value, 'absent_status'))) : [];
};
