import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { CredentialSpec } from '../../http/credential.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Scalar } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { AdoptedLine, Op } from '../../model/op/op.ts';
import type { LiveResource, Outputs } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams, type ShownValue, shownValueOf, type Value } from '../../model/op/value.ts';
import { identityFrom, invalid, keyText, known, nothingToKeep, plainOutput } from '../../plan/params/param.ts';
import { asScalar, collapseTree, valueTree } from '../../plan/params/value-tree.ts';
import { value } from '../../plan/value-forms.ts';
import { quoted } from '../../text/quoted.ts';
import { createdMeanwhile } from '../http/write-errors.ts';
import { keptHash } from '../params/named-variable.ts';
import { checkCritical, isProduction, provider } from './environment.ts';
import { type Flag, labelOf, moveTarget, readFlag, servedTo, type Target, type Variation } from './flag.ts';

type Live = { readonly flag?: Flag };

const token: CredentialSpec = {
  variable: 'LAUNCHDARKLY_ACCESS_TOKEN',
  createAt: 'https://app.launchdarkly.com/settings/authorization',
};
const keyName = z
  .string()
  .regex(/^[\w.-]+$/, { error: 'expected a key, not a display name: letters, digits, `.`, `_` and `-`' });

/** `launchdarkly.flag_target`: serves one variation of an existing flag to one context key. It never changes the flag's rules or turns it on. */
export const flagTarget: Op<Live> = {
  adapter: 'launchdarkly',
  name: 'flag_target',
  version: 1,
  credentials: [token],
  authorization: (credential) => credential(token),
  baseUrl: { variable: 'LAUNCHDARKLY_API_URL', default: 'https://app.launchdarkly.com/api/v2' },
  provider,
  params: z.strictObject({
    flag: value(keyName).describe('Key of an existing flag.'),
    key: value(z.string().min(1)).optional().describe('Context key to target. Default: the scope, such as `pr-42`.'),
    context_kind: value(keyName).optional().describe('Context kind. Default: `user`.'),
    variation: valueTree.optional().describe('Name or value of the variation to serve. Default: `true`.'),
  }),
  outputs: {
    variation_id: plainOutput('ID of the variation.'),
    variation_name: plainOutput('Its name; empty if it has none.'),
    variation_value: plainOutput('Its value as JSON text.'),
  },
  keyParams: ['flag', 'key', 'context_kind'],
  effectForms: { addresses: ['target:*:*:*'], paths: ['variation'] },
  keepsType: ({ path, value }) =>
    path.includes('variation') && (typeof value === 'boolean' || path.at(-1) !== 'variation'),
  nothingLive: {},
  defaults: (params, { scope }) => ({ key: scope, context_kind: 'user', variation: true, ...params }),
  writesEnvironment: (_params, block) => (isProduction(block) ? 'production' : undefined),
  identity: identityFrom('project', 'environment'),
  // LaunchDarkly rejects concurrent patches of one flag.
  lockOn: (params) => `flag:${keyText(params, 'flag')}`,
  destroy: ({ key }, call) => moveIfPresent(call, parseKey(key), undefined),
  restore: ({ key }, { secret }, call) => moveIfPresent(call, parseKey(key), secret),
  list: async (params, call) =>
    (await readFlag(call, keyText(params, 'flag'))).targets.map((target) => resourceOf(target, target.variation)),
  listParams: ['flag'],
  adopt: (keys) => keys.map(adoptedLine),

  async read(params, call) {
    const target = targetOf(params);
    const wanted = wantedIn(params);
    await checkCritical(call);
    const expected = wanted.kind === 'known' && !wanted.sensitive ? String(wanted.value) : undefined;
    const flag = await readFlag(call, target.flag, expected);
    const served = servedTo(flag, target);
    if (!served) return { resources: [], outputs: {}, live: { flag } };
    const resource = resourceOf(target, served);
    if (wanted.kind === 'keep')
      return { resources: [{ ...resource, hash: keptHash, kept: true }], outputs: outputsOf(served), live: { flag } };
    // Dependent lines are planned and approved with the variation that the apply will serve.
    const outputs =
      wanted.kind === 'known' ? outputsOf(chooseVariation(target.flag, flag.variations, wanted.value)) : {};
    return { resources: [resource], outputs, live: { flag } };
  },

  diff(params, { live: { flag } }) {
    const target = targetOf(params);
    const wanted = wantedIn(params);
    const served = servedTo(flag, target);
    const named = { key: keyOf(target), label: labelOf(target) };
    if (wanted.kind === 'keep') {
      if (!flag) return [];
      if (!served) throw nothingToKeep('variation', `${named.label} does not exist`, 'Set a variation.');
      return [{ ...named, kind: 'unchanged', hash: keptHash, fields: [] }];
    }
    const chosen =
      flag && wanted.kind === 'known' ? chooseVariation(target.flag, flag.variations, wanted.value) : undefined;
    const base = { ...named, ...(chosen && { hash: sha256(chosen._id) }) };
    if (served && served === chosen) return [{ ...base, kind: 'unchanged', fields: [] }];
    const before: ShownValue = { state: served ? 'sensitive' : 'absent' };
    const hashes = fieldHashes(served && asScalar(served.value), wanted);
    const field = { path: 'variation', before, after: shownValueOf(wanted), ...hashes };
    return [{ ...base, kind: served ? 'update' : 'create', fields: [field] }];
  },

  async apply(params, reading, [change], call) {
    if (!change || change.kind === 'unchanged')
      return { done: true, resources: reading.resources, created: [], outputs: reading.outputs };
    const target = targetOf(params);
    const variations = reading.live.flag?.variations ?? [];
    const chosen = chooseVariation(target.flag, variations, known(wantedIn(params), 'variation'));
    const flag = await readFlag(call, target.flag);
    const creates = change.kind === 'create';
    if (creates && servedTo(flag, target)) throw createdMeanwhile(change.label);
    // Moving from the inspected variation makes LaunchDarkly refuse the patch if a user has since chosen a third.
    await moveTarget(call, target, servedTo(reading.live.flag, target)?._id, chosen._id);
    const notes = flag.on
      ? {}
      : { flag: `${target.flag} is off in this environment, so its targets have no effect until you turn it on` };
    const created = creates ? [change.key] : [];
    return { done: true, resources: [resourceOf(target, chosen)], created, outputs: outputsOf(chosen), notes };
  },

  async lookup({ key, id }, call) {
    const target = parseKey(key);
    const served = await findServed(call, target);
    const found = served && resourceOf(target, served);
    return id === undefined || id === found?.id ? found : undefined;
  },

  capture(key, { live }) {
    const served = servedTo(live.flag, parseKey(key));
    return served && { secret: served._id };
  },
};

const targetOf = (params: ResolvedParams): Target => ({
  flag: keyText(params, 'flag'),
  kind: keyText(params, 'context_kind'),
  key: keyText(params, 'key'),
});
const keyOf = ({ flag, kind, key }: Target): string => `target:${flag}:${kind}:${key}`;
const wantedIn = (params: ResolvedParams): Value => collapseTree(params['variation'] ?? { kind: 'keep' }, 'variation');
const resourceOf = (target: Target, { _id }: Variation): LiveResource => ({
  key: keyOf(target),
  id: `${target.kind}:${target.key}`,
  hash: sha256(_id),
  label: labelOf(target),
});
const outputsOf = ({ _id, name = '', value }: Variation): Outputs => ({
  variation_id: _id,
  variation_name: name,
  variation_value: JSON.stringify(value),
});

/** A context key, such as a URL, may contain colons. */
function parseKey(text: string): Target {
  const [, flag = '', kind = '', ...key] = text.split(':');
  return { flag, kind, key: key.join(':') };
}

const findServed = async (call: OpCall, target: Target): Promise<Variation | undefined> =>
  servedTo(await orAbsent(readFlag(call, target.flag)), target);

async function moveIfPresent(call: OpCall, target: Target, to: string | undefined): Promise<void> {
  const served = await findServed(call, target);
  if (served) await moveTarget(call, target, served._id, to);
}

function adoptedLine(text: string): AdoptedLine {
  const { flag, kind, key } = parseKey(text);
  return { id: `flag-${flag}`, params: { flag, context_kind: kind, key, variation: { keep: true } }, keys: [text] };
}

/**
 * Finds a variation by name or value. Values are compared as text, because an interpolated `true` or `42` arrives as a string.
 * @throws LockkeeperError PARAM_INVALID unless exactly one matches.
 */
export function chooseVariation(flag: string, variations: readonly Variation[], wanted: Scalar): Variation {
  const text = String(wanted);
  const number = text.trim() === '' ? Number.NaN : Number(text);
  const [match, ...others] = variations.filter(
    ({ name, value }) => (name && name === text) || String(asScalar(value)) === text || value === number,
  );
  if (match && others.length === 0) return match;
  const choices = variations.map(({ name, value }) => quoted(name || String(asScalar(value)))).join(', ');
  throw invalid(
    `\`variation\` matches ${match ? 'several variations' : 'no variation'} of flag ${flag}. Use a name or value that identifies one of ${choices}.`,
  );
}
