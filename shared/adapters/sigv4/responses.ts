/** Turns AWS's responses into what the HTTP client expects: JSON, and a status that says what kind of error it is. */
import { Readable } from 'node:stream';
import { orUndefined } from '../../errors/error.ts';
import { type FetchResponse, maxResponseBytes } from '../../http/exchange.ts';
import { ProviderError } from '../../http/provider-error.ts';
import { decodeBody } from '../../input/decode.ts';
import { readBytes } from '../../input/read-bytes.ts';
import { isPlainMap, tryParseJson } from '../../json/json-value.ts';
import type { AwsWire } from '../../ports/aws-wire.ts';

/** Most services send 400 for all of these. A missing KMS key does not make the object that it encrypts missing. */
const statuses: readonly (readonly [code: RegExp, status: number])[] = [
  [
    /^(Throttl|Request(Throttled|LimitExceeded)|TooManyRequests|TooManyUpdates|SlowDown|ProvisionedThroughputExceeded)/,
    429,
  ],
  [/^(AccessDenied|NotAuthorized|UnrecognizedClient|ExpiredToken|InvalidToken)|Signature/, 403],
  [/^(?!KMS).*(NotFound|DoesNotExist)(Exception)?$(?<!ScopeDoesNotExistException)/i, 404],
  // DynamoDB reports a duplicate table as `ResourceInUseException`.
  [/Already(Exists|Registered)|(?<!Not)(Exists|InUse)(Exception)?$|^(Duplicate|ConcurrentModification)/, 409],
  // A bucket in another region is a mistake in the plan.
  [/^PermanentRedirect$/, 400],
];

/** AWS's name for the error, such as `NoSuchBucket`, or an empty string. */
export const awsCodeOf = (thrown: unknown): string =>
  thrown instanceof ProviderError ? (/^\w+/.exec(thrown.providerText)?.[0] ?? '') : '';

export async function translateResponse(response: FetchResponse, wire: AwsWire): Promise<FetchResponse> {
  const { status, headers } = response;
  const bytes = await readBytes(response.body, maxResponseBytes);
  const type = headers.get('content-type');
  const text = decodeBody(bytes, type) ?? '';
  // S3 can omit the content type.
  const isXml = text.startsWith('<') && (type === null || type.includes('xml'));
  const xml = isXml ? orUndefined(() => withLists(wire.parseXml(text))) : undefined;
  const error = status >= 300 ? errorIn(xml ?? tryParseJson(text), headers) : undefined;
  const document = error ?? xml;
  return {
    status: statuses.find(([code]) => code.test(error?.code ?? ''))?.[1] ?? status,
    headers,
    body: Readable.from([document === undefined ? bytes : Buffer.from(JSON.stringify(document))]),
  };
}

const mapOf = (node: unknown): Readonly<Record<string, unknown>> => (isPlainMap(node) ? node : {});

/** https://smithy.io/2.0/aws/protocols/ lists the places in which each protocol names an error. */
function errorIn(document: unknown, headers: FetchResponse['headers']): { code: string; message: string } | undefined {
  const top = mapOf(mapOf(document)['ErrorResponse'] ?? document);
  const fields = mapOf(top['Error'] ?? top);
  const named = headers.get('x-amzn-errortype') ?? fields['__type'] ?? fields['Code'] ?? fields['code'];
  if (typeof named !== 'string') return undefined;
  const code = named.replace(/:.*/, '').replace(/.*#/, '');
  const elsewhere = code === 'PermanentRedirect' && headers.get('x-amz-bucket-region');
  if (elsewhere) return { code, message: `The bucket is in ${elsewhere}. Use that region in the provider block.` };
  if (/^NoSuch(BucketPolicy|CORSConfiguration|LifecycleConfiguration|TagSet)$/.test(code))
    return { code, message: 'The bucket does not have this setting. Add its first entry in S3, then run again.' };
  // After a signature mismatch, the later lines quote the request with its session token.
  return {
    code,
    message: String(fields['message'] ?? fields['Message'] ?? '').replace(/\s*The Canonical String.*/is, ''),
  };
}

/** XML does not tell one element from a list of one, so the lists in S3's configurations and in SNS are known by name. */
const repeatedAnywhere = new Set([
  ...['AllowedHeader', 'AllowedMethod', 'AllowedOrigin', 'CORSRule', 'ExposeHeader'],
  ...['CloudFunctionConfiguration', 'Event', 'FilterRule', 'QueueConfiguration', 'TopicConfiguration'],
  ...['Grant', 'NoncurrentVersionTransition', 'RoutingRule', 'Rule', 'Tiering', 'Transition'],
  ...['entry', 'member'],
]);

/** By `parent/element`. */
const exceptions = new Map([
  ['And/Tag', true],
  ['BlockedEncryptionTypes/EncryptionType', true],
  ['ObjectLockConfiguration/Rule', false],
  ['OptionalFields/Field', true],
  ['TagSet/Tag', true],
]);

/** These come back without children when their lists are empty. */
const containers = new Set(['NotificationConfiguration', 'TagSet']);

/** Gives a parsed document the same shape however long its lists are, and drops the spaces between elements. */
function withLists(node: unknown, name = ''): unknown {
  if (Array.isArray(node)) return node.map((item) => withLists(item, name));
  if (!isPlainMap(node)) return containers.has(name) ? {} : node;
  const children = Object.entries(node).filter(([key, child]) => key !== '#text' || String(child).trim() !== '');
  return Object.fromEntries(
    children.map(([key, child]) => {
      const isList = exceptions.get(`${name}/${key}`) ?? repeatedAnywhere.has(key);
      return [key, withLists(isList ? [child].flat() : child, key)];
    }),
  );
}
