import { z } from 'zod';
import { codedError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { keyText } from '../../plan/params/param.ts';
import { value } from '../../plan/value-forms.ts';
import { createdMeanwhile } from '../http/write-errors.ts';
import { type CorsRule, corsRule, readRules, writeRules } from './bucket-cors.ts';
import { changedFields, hashOf, plannedHash, plannedRule } from './cors-fields.ts';
import { awsOp, checkedKey, namedBy } from './provider.ts';
import { type DocumentEdit, editDocument } from './shared-document.ts';

interface RuleAddress {
  readonly bucket: string;
  readonly name: string;
}

const formats = {
  bucket: z.string().regex(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, 'expected the name of a bucket, not its ARN or URL'),
  name: z.string().regex(/^(?! )[ -~]{0,254}[!-~]$/, 'expected up to 255 ASCII characters without surrounding spaces'),
};
const words = z.array(value(z.string().regex(/^[^\s,]+$/, 'expected one value without spaces or commas')));

/** `aws.s3_cors_rule`: the rule with a given ID in a bucket's CORS configuration. */
export const s3CorsRule: Op<CorsRule | undefined> = {
  ...awsOp('s3'),
  name: 's3_cors_rule',
  params: z.strictObject({
    bucket: value(formats.bucket).describe('Name of a bucket in the provider’s account and region.'),
    name: value(formats.name).describe('The rule’s ID, which identifies it in the bucket.'),
    origins: words.min(1).describe('Allowed origins, such as `https://app.example.com`.'),
    methods: z
      .array(z.enum(['GET', 'HEAD', 'PUT', 'POST', 'DELETE']))
      .min(1)
      .describe('Allowed methods.'),
    headers: words.optional().describe('Allowed request headers. Default: unchanged.'),
    expose_headers: words.optional().describe('Response headers that scripts may read. Default: unchanged.'),
    max_age: z
      .int32()
      .min(0)
      .optional()
      .describe('Seconds for which a browser caches a preflight. Default: unchanged.'),
  }),
  outputs: {},
  keyParams: ['bucket', 'name'],
  effectForms: { addresses: ['cors:*'], paths: ['origins.*', 'methods.*', 'headers.*', 'expose_headers.*', 'max_age'] },
  nothingLive: undefined,
  lockOn: (params) => `bucket-cors:${keyText(params, 'bucket')}`,

  async read(params, call) {
    for (const [name, format] of Object.entries(formats)) checkedKey(params, name, format);
    const address = addressOf(params);
    const live = findRule(await namedBy('`bucket`', readRules(call, address.bucket)), address);
    return { resources: live ? [resourceOf(address, live)] : [], outputs: {}, live };
  },

  diff(params, { live }) {
    const fields = changedFields(params, live);
    const change = { ...namesOf(addressOf(params)), ...definedFields({ hash: plannedHash(params, live) }), fields };
    if (!live) return [{ ...change, kind: 'create' }];
    return [{ ...change, kind: fields.length > 0 ? 'update' : 'unchanged' }];
  },

  async apply(params, { live, resources }, [change], call) {
    if (!change || change.kind === 'unchanged') return { done: true, resources, created: [], outputs: {} };
    const address = addressOf(params);
    const rules = await readRules(call, address.bucket);
    const found = findRule(rules, address);
    if (found && !live) throw createdMeanwhile(change.label);
    const rule = plannedRule(params, found ?? live);
    await editDocument(replacement(address, rule, call), call, rules);
    return { done: true, resources: [resourceOf(address, rule)], created: live ? [] : [change.key], outputs: {} };
  },

  async lookup({ key, id }, call) {
    const address = parseKey(key);
    const rule = findRule((await orAbsent(readRules(call, address.bucket))) ?? [], address);
    return rule && (id ?? address.name) === address.name ? resourceOf(address, rule) : undefined;
  },

  destroy: ({ key }, call) => orAbsent(editDocument(replacement(parseKey(key), undefined, call), call)),
  capture: (_key, { live }) => live && { secret: JSON.stringify(live) },

  async restore({ key }, { secret }, call) {
    const address = parseKey(key);
    const rules = (await orAbsent(readRules(call, address.bucket))) ?? [];
    if (findRule(rules, address))
      await orAbsent(editDocument(replacement(address, corsRule.parse(JSON.parse(secret)), call), call, rules));
  },
};

/** S3 uses the first rule that matches, so a rule keeps its position and a new one goes last. Undefined removes it. */
function replacement(
  address: RuleAddress,
  rule: CorsRule | undefined,
  call: OpCall,
): DocumentEdit<readonly CorsRule[]> {
  return {
    label: namesOf(address).label,
    read: () => readRules(call, address.bucket),
    isDone(rules) {
      const found = findRule(rules, address);
      return (found && hashOf(found)) === (rule && hashOf(rule));
    },
    write(rules) {
      const found = findRule(rules, address);
      const position = found ? rules.indexOf(found) : rules.length;
      return writeRules(call, address.bucket, rules.toSpliced(position, 1, ...(rule ? [rule] : [])));
    },
  };
}

function findRule(rules: readonly CorsRule[], { bucket, name }: RuleAddress): CorsRule | undefined {
  const found = rules.filter(({ ID }) => ID === name);
  if (found.length < 2) return found[0];
  const message = `Bucket ${bucket} has ${found.length} CORS rules with the ID ${name}.`;
  throw codedError('PROVIDER_CONFLICT', message, { verb: 'retry', first: 'give each rule its own ID in S3' });
}

const addressOf = (params: ResolvedParams): RuleAddress => ({
  bucket: keyText(params, 'bucket'),
  name: keyText(params, 'name'),
});

const namesOf = ({ bucket, name }: RuleAddress): Pick<LiveResource, 'key' | 'label'> => ({
  key: `cors:${bucket}:${name}`,
  label: `CORS rule ${name} of bucket ${bucket}`,
});

const resourceOf = (address: RuleAddress, rule: CorsRule): LiveResource => ({
  ...namesOf(address),
  id: address.name,
  hash: hashOf(rule),
});

function parseKey(key: string): RuleAddress {
  const [, bucket = '', ...name] = key.split(':');
  return { bucket, name: name.join(':') };
}
