import type { IncomingHttpHeaders } from 'node:http';
import { account, arn, region } from '../template/endpoints.ts';

/** One request to AWS. */
export interface SignedRequest {
  /** Entry of the function: `line-worker`; of a tool job, `plan-job` or `apply-job`. */
  readonly caller: string;
  /** The service its signature is for: `dynamodb`, `s3`, `states`. */
  readonly service: string;
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  /** The status of the answer if the request is allowed. */
  readonly status: number;
}

/** One permission that a request requires. */
export interface AwsCall {
  /** The function or tool job whose role applies. */
  readonly caller: string;
  /** `dynamodb:PutItem` */
  readonly action: string;
  readonly resource: string;
  /** Values of condition keys the request has, by key. */
  readonly keys: Readonly<Record<string, readonly string[]>>;
}

/** AWS reads the API's id from the host name, which a request to the emulator does not have. */
export const apiId = 'a1b2c3d4e5';

type Json = Record<string, unknown>;
type Reader = (request: SignedRequest, stateMachines: readonly string[]) => Omit<AwsCall, 'caller'>[];

/** Maps a request to IAM permissions. Throws for an unknown operation, so new ones must be added here. */
export function callsOf(request: SignedRequest, stateMachines: readonly string[] = []): AwsCall[] {
  const read = readers[request.service];
  if (read === undefined)
    throw new Error(`${request.caller} calls ${request.service}, of which the emulator knows nothing`);
  return read(request, stateMachines).map((call) => ({ caller: request.caller, ...call }));
}

const readers: Readonly<Record<string, Reader>> = {
  dynamodb: (request) => {
    const body = jsonOf(request);
    const index = body['IndexName'] === undefined ? '' : `/index/${String(body['IndexName'])}`;
    const keys = { 'dynamodb:LeadingKeys': [leadingKey(operationOf(request), body)] };
    return [
      {
        action: `dynamodb:${operationOf(request)}`,
        resource: arn('dynamodb', `table/${String(body['TableName'])}${index}`),
        keys,
      },
    ];
  },
  sqs: (request) => {
    // A batch requires the permission of its single operation.
    const action = `sqs:${operationOf(request).replace(/Batch$/, '')}`;
    return [plain(action, arn('sqs', String(jsonOf(request)['QueueUrl']).split('/').at(-1) ?? ''))];
  },
  s3: s3Calls,
  secretsmanager: (request) => [
    plain(`secretsmanager:${operationOf(request)}`, secretArn(String(jsonOf(request)['SecretId']))),
  ],
  ssm: (request) => [plain(`ssm:${operationOf(request)}`, parameterArn(String(jsonOf(request)['Name'])))],
  events: (request) =>
    (jsonOf(request)['Entries'] as Json[]).map((entry) =>
      plain(`events:${operationOf(request)}`, busArn(String(entry['EventBusName'] ?? 'default'))),
    ),
  states: (request, stateMachines) => {
    const { stateMachineArn, executionArn } = jsonOf(request);
    // IAM checks a task token against the state machine that issued it.
    const resources = [stateMachineArn, executionArn].filter((one) => typeof one === 'string');
    return (resources.length > 0 ? resources : stateMachines).map((resource) =>
      plain(`states:${operationOf(request)}`, resource),
    );
  },
  codebuild: buildCalls,
  sts: roleCalls,
  'execute-api': ({ method, url }) => [
    plain('execute-api:Invoke', arn('execute-api', `${apiId}/$default/${method}${url}`)),
  ],
};

/** A build's id begins with its project's name. */
function buildCalls(request: SignedRequest): Omit<AwsCall, 'caller'>[] {
  const { projectName, ids, id } = jsonOf(request);
  const projects =
    projectName === undefined ? [ids ?? id].flat().map((one) => String(one).split(':')[0]) : [projectName];
  return projects.map((project) =>
    plain(`codebuild:${operationOf(request)}`, arn('codebuild', `project/${String(project)}`)),
  );
}

/** STS takes a form. */
function roleCalls({ body }: SignedRequest): Omit<AwsCall, 'caller'>[] {
  const form = new URLSearchParams(body);
  return [plain(`sts:${form.get('Action')}`, form.get('RoleArn') ?? '')];
}

const plain = (action: string, resource: string): Omit<AwsCall, 'caller'> => ({ action, resource, keys: {} });

const jsonOf = (request: SignedRequest): Json => JSON.parse(request.body || '{}') as Json;

const operationOf = (request: SignedRequest): string => String(request.headers['x-amz-target']).split('.').at(-1) ?? '';

const busArn = (bus: string): string => (bus.startsWith('arn:') ? bus : arn('events', `event-bus/${bus}`));

/** Secrets Manager appends a hyphen and six characters to the ARN, which policies must match. */
const secretArn = (id: string): string =>
  id.startsWith('arn:') ? id : `arn:aws:secretsmanager:${region}:${account}:secret:${id}-AbCdEf`;

/** Avoids a double slash in the ARN if the name starts with one. */
const parameterArn = (name: string): string =>
  name.startsWith('arn:') ? name : arn('ssm', `parameter/${name.replace(/^\//, '')}`);

/** The partition key the request is about. */
function leadingKey(operation: string, body: Json): string {
  if (operation === 'Query') return partitionAsked(body);
  const key = (operation === 'PutItem' ? body['Item'] : body['Key']) as { pk?: { S?: string } } | undefined;
  if (key?.pk?.S === undefined) throw new Error(`dynamodb:${operation} names no key that the emulator can read`);
  return key.pk.S;
}

function partitionAsked(body: Json): string {
  const [, placeholder = ''] = /=\s*(:\w+)/.exec(String(body['KeyConditionExpression'])) ?? [];
  const value = (body['ExpressionAttributeValues'] as Record<string, { S?: string }>)[placeholder]?.S;
  if (value === undefined) throw new Error(`no partition in ${String(body['KeyConditionExpression'])}`);
  return value;
}

/** Path style: `/<bucket>/<key>`. */
function s3Calls({ method, url, headers, status, caller }: SignedRequest): Omit<AwsCall, 'caller'>[] {
  const { pathname, searchParams } = new URL(url, 'http://s3');
  const [, bucket = '', ...rest] = pathname.split('/');
  const whole = `arn:aws:s3:::${bucket}`;
  if (rest.join('') === '')
    return [plain(searchParams.has('versions') ? 's3:ListBucketVersions' : 's3:ListBucket', whole)];
  const object = `${whole}/${decodeURIComponent(rest.join('/'))}`;
  const version = searchParams.has('versionId') ? 'Version' : '';
  if (method === 'GET' || method === 'HEAD') {
    // A missing key needs ListBucket to return 404. Tool jobs handle the 403 instead.
    return [
      plain(`s3:GetObject${version}`, object),
      ...(status === 404 && !caller.endsWith('-job') ? [plain('s3:ListBucket', whole)] : []),
    ];
  }
  // An If-Match put also requires read permission.
  if (method === 'PUT')
    return [
      plain('s3:PutObject', object),
      ...(headers['if-match'] === undefined ? [] : [plain('s3:GetObject', object)]),
    ];
  throw new Error(`${caller} sends ${method} ${pathname} to S3, of which the emulator knows nothing`);
}
