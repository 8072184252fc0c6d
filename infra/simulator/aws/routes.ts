/**
 * SSM, Cognito and S3 CORS, based on AWS's service models. Where they are silent, the fake takes the reading that loses data.
 *
 * - W1 SSM and Cognito take every operation as a POST, and answer a client's error with 400 and `__type`. Verified.
 * - W2 PutParameter refuses an existing name without `Overwrite`, and with it resets each setting that it is not sent. Refusal and key verified; other settings not.
 * - W3 DescribeParameters can return an empty page with a `NextToken`. Verified.
 * - W4 UpdateUserPoolClient resets each setting that it is not sent. The default redirect must be a callback URL. Verified.
 * - W5 PutBucketCors replaces all rules, takes 1 to 100, and needs a checksum. Without rules, a read is a 404. The write verified; the read not.
 * - W6 A read of CORS rules can lag behind a write. Not verified.
 * - W7 AWS documents that a parameter in a hierarchy cannot change its type, and asks for 30 seconds between a delete and a create. The fake refuses both only with `strictParameters`, because AWS is also reported to accept a new type. The refusals verified; the error after a delete not.
 */
import { createHash } from 'node:crypto';
import { type Json, objectOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Handler, Routes } from '../kit/router.ts';
import { jsonError, xmlError } from './errors.ts';
import type { AwsState, Context } from './state.ts';

type Bucket = AwsState['buckets'][string];

const inputOf = ({ body }: SimRequest): Json => objectOf(body) ?? {};

const parameterKey = (request: SimRequest, name = inputOf(request)['Name']): string =>
  `${request.headers['authorization']?.split('/')[2]}/${String(name).replace(/^\//, '')}`;

export const awsRoutes: Routes<Context> = {
  'GET /GetParameter': (request, { state }) => {
    const { Name, Type, Value, Version } = state.parameters[parameterKey(request)] ?? {};
    const isHidden = Type === 'SecureString' && !inputOf(request)['WithDecryption'];
    const Parameter = { Name, Type, Version, Value: isHidden ? 'ciphertext' : Value };
    return Name ? ok({ Parameter }) : jsonError('ParameterNotFound');
  },
  'GET /DescribeParameters': (request, { state }) => {
    const { NextToken, ParameterFilters } = inputOf(request);
    if (!NextToken) return ok({ Parameters: [], NextToken: 'more' });
    const [name] = (ParameterFilters as { Values: string[] }[]).flatMap(({ Values }) => Values);
    const { Value, Policies = '[]', ...found } = state.parameters[parameterKey(request, name)] ?? {};
    const policies = (JSON.parse(String(Policies)) as Json[]).map((one) => ({ PolicyText: JSON.stringify(one) }));
    return ok({ Parameters: Value ? [{ ...found, Policies: policies }] : [] });
  },
  'POST /PutParameter': putParameter,
  'POST /DeleteParameter': (request, { state, now }) => {
    if (!state.parameters[parameterKey(request)]) return jsonError('ParameterNotFound');
    delete state.parameters[parameterKey(request)];
    if (state.settings.strictParameters) state.deletedAt = { ...state.deletedAt, [parameterKey(request)]: now };
    return ok({});
  },
  'GET /DescribeUserPoolClient': withClient(() => undefined),
  'POST /UpdateUserPoolClient': withClient((input, key, { clients }) => {
    const { UserPoolId: _pool, ClientId: _client, ...sent } = input;
    const urls = (sent['CallbackURLs'] ?? []) as unknown[];
    if (urls.length > 100 || (sent['DefaultRedirectURI'] && !urls.includes(sent['DefaultRedirectURI'])))
      return jsonError('InvalidParameterException', 'The callback URLs are invalid.');
    if (['ClientSecret', 'CreationDate'].some((name) => name in sent))
      return jsonError('InvalidParameterException', 'A read-only member was sent.');
    clients[key] = { ClientSecret: clients[key]?.['ClientSecret'], RefreshTokenValidity: 30, ...sent };
    return undefined;
  }),
  'GET /:bucket': withBucket(({ stale, rules: current }) => {
    const rules = stale && stale.reads-- > 0 ? stale.rules : current;
    if (rules.length === 0) return xmlError(404, 'NoSuchCORSConfiguration');
    const inner = rules.map((rule) => `<CORSRule>${rule}</CORSRule>`).join('');
    return { status: 200, type: 'application/xml', raw: `<CORSConfiguration>${inner}</CORSConfiguration>` };
  }),
  'PUT /:bucket': withBucket((bucket, { text, headers }, state) => {
    if (headers['content-md5'] !== createHash('md5').update(text).digest('base64')) return xmlError(400, 'BadDigest');
    const rules = [...text.matchAll(/<CORSRule>(.*?)<\/CORSRule>/gs)].map(([, rule = '']) => rule);
    const isWhole = rules.every((rule) => rule.includes('<AllowedOrigin>') && rule.includes('<AllowedMethod>'));
    if (!isWhole || rules.length === 0 || rules.length > 100) return xmlError(400, 'MalformedXML');
    setRules(bucket, rules, state);
    return { status: 200 };
  }),
  'DELETE /:bucket': withBucket((bucket, _request, state) => {
    setRules(bucket, [], state);
    return { status: 204 };
  }),
};

function putParameter(request: SimRequest, { state, now }: Context): SimResponse {
  const { Overwrite, ...sent } = inputOf(request);
  const found = state.parameters[parameterKey(request)];
  const isHeld = now < (state.deletedAt?.[parameterKey(request)] ?? Number.NEGATIVE_INFINITY) + 30_000;
  if (found ? !Overwrite : isHeld) return jsonError('ParameterAlreadyExists');
  const isRetyped = found && found['Type'] !== sent['Type'] && String(sent['Name']).lastIndexOf('/') > 0;
  if (isRetyped && state.settings.strictParameters) return jsonError('HierarchyTypeMismatchException');
  const isSecure = sent['Type'] === 'SecureString';
  const isDowngrade = found?.['Tier'] === 'Advanced' && sent['Tier'] !== 'Advanced';
  if (!sent['Value'] || (sent['KeyId'] !== undefined && !isSecure) || isDowngrade)
    return jsonError('ValidationException', 'The value, key or tier is invalid.');
  const Version = Number(found?.['Version'] ?? 0) + 1;
  const defaults = { Tier: 'Standard', DataType: 'text', ...(isSecure && { KeyId: 'alias/aws/ssm' }) };
  state.parameters[parameterKey(request)] = { ...defaults, ...sent, Version };
  return ok({ Version });
}

/** Answers with the app client, unless `act` returns an error. */
function withClient(act: (input: Json, key: string, state: AwsState) => SimResponse | undefined): Handler<Context> {
  return (request, { state }) => {
    const { UserPoolId, ClientId } = inputOf(request);
    const key = `${UserPoolId}/${ClientId}`;
    if (!state.clients[key] && !state.settings.anyParent)
      return jsonError('ResourceNotFoundException', 'The app client does not exist.');
    const error = act(inputOf(request), key, state);
    return error ?? ok({ UserPoolClient: { ...state.clients[key], UserPoolId, ClientId, CreationDate: 0 } });
  };
}

function withBucket(act: (bucket: Bucket, request: SimRequest, state: AwsState) => SimResponse): Handler<Context> {
  return (request, { state }) => {
    const name = request.params['bucket'] ?? '';
    if (!request.query.has('cors')) return xmlError(501, 'NotImplemented');
    if (!Object.hasOwn(state.buckets, name)) {
      if (!state.settings.anyParent) return xmlError(404, 'NoSuchBucket');
      state.buckets[name] = { rules: [] };
    }
    return act(state.buckets[name] as Bucket, request, state);
  };
}

function setRules(bucket: Bucket, rules: string[], { settings }: AwsState): void {
  if (settings.staleReads > 0) bucket.stale = { rules: bucket.rules, reads: settings.staleReads };
  bucket.rules = rules;
}
