import { expect, it } from 'vitest';
import { z } from 'zod';
import { context } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { awsAccess, grantIn } from '../../../test/contract/aws-access.ts';
import type { ProviderRequest } from '../../http/request.ts';
import type { Binding } from '../../model/op/op.ts';
import { type Phase, phaseTraits } from '../../model/phase/phase.ts';
import { createRedactor } from '../../redact/redactor.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { roleGrant } from '../../runtime/line-call.ts';
import { opBinder } from '../bind.ts';
import { apiBlock, providerFor } from '../http-api/api-block.ts';
import { resource } from '../http-api/resource/resource.ts';

const account = '111122223333';
const roles = grantIn(account);
const blockOf = (host: string, aws_sigv4 = {}) => ({ base_url: `https://${host}`, account, auth: { aws_sigv4 } });
const failure = (__type: string, message = ''): Response => Response.json({ __type, message }, { status: 400 });

/** Nothing is sent: `answers` stands in for AWS. */
function connect(service = 'ssm', binding: Partial<Binding> = {}, baseUrls = {}) {
  const sent: { url: string; headers: Record<string, string> }[] = [];
  const [assumed, answers]: [string[], Response[]] = [[], []];
  const time = { now: Date.UTC(2026, 0, 5) };
  const [redactor, access] = [createRedactor(), awsAccess('CANARY-key', undefined, 'CANARY-token')];
  const bind = opBinder({
    baseUrls,
    redact: redactor.mask,
    registerSecret: redactor.register,
    clock: { now: () => time.now, sleep: async () => {} },
    aws: {
      ...access,
      assume(role, session) {
        assumed.push(role);
        return access.assume(role, session);
      },
    },
    async fetch(url, init) {
      sent.push({ url: String(url), headers: { ...init?.headers } });
      return answers.shift() ?? Response.json({});
    },
  });
  const provider = { api: blockOf(`${service}.eu-west-1.amazonaws.com`) };
  const guard = { beforeWrite: () => {} };
  const { http } = bind(resource, { line: 'a', credentials: {}, provider, context, guard, roles, ...binding });
  const send = (request: Partial<ProviderRequest<unknown>> = {}): Promise<unknown> =>
    http.send({ method: 'GET', path: '/', answer: z.unknown(), ...request });
  return { send, sent, assumed, answers, time };
}

it.each([
  'ssm.us-gov-west-1.amazonaws.com',
  'api.ecr.ap-southeast-2.amazonaws.com',
  's3.cn-north-1.amazonaws.com.cn/b',
])('signs for %s', (host) => expect(apiBlock.safeParse(blockOf(host)).error).toBeUndefined());

it.each([
  'abc.execute-api.eu-west-1.amazonaws.com',
  'ssm.s3-us-west-2.amazonaws.com',
  'ssm.s3.eu-west-1.amazonaws.com',
  'ssm.eu-west-1.elb.amazonaws.com',
  'ssm.compute-1.amazonaws.com',
  'ssm.eu-west-1.amazonaws.com.example',
  'ssm.eu-west-1.amazonaws.com.cn',
  'ssm.eu-west-1.amazonaws.com:8443',
  'sts.eu-west-1.amazonaws.com',
  'constructor.eu-west-1.amazonaws.com',
])('refuses to sign for %s [SEC-765]', (host) => {
  expect(apiBlock.safeParse(blockOf(host)).error?.message).toContain('gets signed requests');
});

it('refuses a service or region that is not the host’s, plain HTTP, and a block without an account', () => {
  const host = 'ssm.eu-west-1.amazonaws.com';
  const blocks = [
    blockOf(host, { service: 'sts' }),
    blockOf(host, { region: 'us-east-1' }),
    { ...blockOf(host), base_url: `http://${host}` },
    { ...blockOf(host), account: undefined },
  ];
  expect(blocks.filter((block) => apiBlock.safeParse(block).success)).toEqual([]);
});

it('refuses a number or boolean that would be compared with XML', () => {
  const blocks = { s3: blockOf('s3.eu-west-1.amazonaws.com'), other: { base_url: 'https://a.example' } };
  const check = (params: object) => () => providerFor(blocks, { api: 's3', ...params }, () => undefined);
  const xml = { content_type: 'application/xml' };
  expect(check({ parent: xml, item: { Expiration: { Days: 7 } } })).toThrow('item.Expiration.Days');
  expect(check({ create: xml, fields: { On: true } })).toThrow('in quotes');
  expect(check({ create: xml, fields: { Days: '7', On: { keep: true } } })).not.toThrow();
  expect(check({ fields: { Days: 7 } })).not.toThrow();
  expect(check({ api: 'other', parent: xml, item: 7 })).not.toThrow();
});

// botocore 1.43 computed these for the same requests.
it.each([
  ['s3', 'fe514467ba00bf6f169a6b1a8064f1f0ce108271754899577b4cec68fb4aaa22'],
  ['lambda', 'edfa03059ca51fbbd36e6c01fddd098aa00fc476a38a5a955c0d9163ea6e69b2'],
])('signs a request to %s with an awkward path and query as botocore does', async (service, signature) => {
  const { send, sent } = connect(service);
  await send({ method: 'PUT', path: '/b/a%20é:(1)?cors', query: { z: 'a b+*' }, body: { é: 1 } });
  expect(sent[0]?.headers['authorization']).toContain(`Signature=${signature}`);
});

it('does not let a line choose the bucket’s owner or leave the body unsigned', async () => {
  const { send, sent } = connect('s3');
  await send({ headers: { 'X-Amz-Expected-Bucket-Owner': '1', 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' } });
  expect(sent[0]?.headers['x-amz-expected-bucket-owner']).toBe(account);
  expect(JSON.stringify(sent)).not.toContain('UNSIGNED');
});

it('grants the apply role only behind the write gate, and does not assume it in a read-only call [MUT-950] [SEC-766]', async () => {
  const mayWrite = (phase: Phase): unknown => roleGrant({ id: 'r', phase, settings: { awsRoles: roles } }).apply;
  expect((Object.keys(phaseTraits) as Phase[]).filter(mayWrite)).toEqual(['applying', 'rolling-back']);
  const { send, assumed } = connect('ssm', { guard: readOnlyGuard });
  await send({ method: 'POST', readOnly: true });
  await expect(send({ method: 'POST' })).rejects.toThrow('read-only');
  expect(assumed).toEqual([roles.plan]);
});

it.each([
  [{ apply: roles.apply }, 'set `plan_role`'],
  [{ plan: `arn:aws:iam::${account}:role/Lockkeeper-FunctionsLineWorkerRole-1A` }, 'may not sign'],
  [{ plan: grantIn('444455556666').plan }, 'is not in the line’s AWS account'],
])('sends nothing with the roles %j, whatever keys the process has [SEC-767]', async (given, why) => {
  const own = { AWS_ACCESS_KEY_ID: 'own', AWS_SECRET_ACCESS_KEY: 'own' };
  const { send, sent, assumed } = connect('ssm', { roles: { session: 's', ...given } }, own);
  await expect(send()).rejects.toThrow(why);
  expect([...sent, ...assumed]).toEqual([]);
});

it('reuses credentials, and renews them before they expire or when AWS says so', async () => {
  const { send, assumed, answers, time } = connect();
  await send().then(() => send());
  expect(assumed).toHaveLength(1);
  time.now += 55 * 60_000;
  answers.push(failure('ExpiredTokenException'));
  await send();
  expect(assumed).toHaveLength(3);
});

it.each([
  ['com.amazonaws.ssm#ParameterNotFound', 'PROVIDER_NOT_FOUND'],
  ['KMSNotFoundException', 'PROVIDER_INVALID'],
  ['ScopeDoesNotExistException', 'PROVIDER_INVALID'],
  ['InvalidSignatureException', 'PROVIDER_AUTH'],
])('reports %s as %s, without the credentials', async (type, code) => {
  const { send, answers } = connect();
  answers.push(failure(type, 'CANARY-token CANARY-key'));
  await expect(send()).rejects.toMatchObject({ code, message: expect.not.stringContaining('CANARY') });
});

it.each([
  ['UsernameExistsException', 409],
  ['QueueNameExists', 409],
  ['DuplicateProviderException', 409],
  ['ResourceInUseException', 409],
  ['InvalidFileExistsBehaviorException', 400],
])('gives %s the status %i', async (type, status) => {
  const { send, answers } = connect();
  answers.push(failure(type));
  await expect(send()).rejects.toThrow(`returned ${status}`);
});

it('takes another endpoint only from the variables of the AWS SDKs', async () => {
  const variables = { AWS_ENDPOINT_URL_S3: 'http://127.0.0.1:1', AWS_API_URL: 'http://127.0.0.1:2' };
  const clients = [connect('s3', {}, variables), connect('ssm', {}, variables)];
  for (const { send } of clients) await send();
  expect(clients.map(({ sent }) => sent[0]?.url)).toEqual([
    'http://127.0.0.1:1/',
    'https://ssm.eu-west-1.amazonaws.com/',
  ]);
});

it.each([
  ['<TagSet/>', { TagSet: {} }],
  ['<TagSet> <Tag><Key>a</Key></Tag> </TagSet>', { TagSet: { Tag: [{ Key: 'a' }] } }],
  ['<TagSet><Tag>a</Tag><Tag>b</Tag></TagSet>', { TagSet: { Tag: ['a', 'b'] } }],
  ['<Rule><Filter><Tag>a</Tag></Filter></Rule>', { Rule: [{ Filter: { Tag: 'a' } }] }],
])('reads the lists in %s', async (xml, Root) => {
  const { send, answers } = connect('s3');
  answers.push(new Response(`<Root>${xml}</Root>`, { headers: { 'content-type': 'application/xml' } }));
  expect(await send()).toEqual({ Root });
});

it('keeps the metadata, encryption and tags of an object that it has read', async () => {
  const { send, sent, answers } = connect('s3');
  const kept = { 'cache-control': 'no-cache', 'x-amz-meta-team': 'a', 'x-amz-server-side-encryption': 'aws:kms' };
  const tags = Response.json({ Tagging: { TagSet: { Tag: [{ Key: 'a b', Value: '=' }] } } });
  answers.push(Response.json({}, { headers: { ...kept, etag: '1', 'x-amz-tagging-count': '1' } }), tags);
  await send({ path: '/b/one' });
  for (const path of ['/b/one', '/b/other']) await send({ method: 'PUT', path, body: {} });
  expect(sent[2]?.headers).toMatchObject({ ...kept, 'x-amz-tagging': 'a%20b=%3D' });
  expect(sent[2]?.headers).not.toHaveProperty('etag');
  expect(sent[3]?.headers).not.toHaveProperty('cache-control');
});

it('says how to start a list that the bucket lacks', async () => {
  const { send, answers } = connect('s3');
  answers.push(Response.json({ Code: 'NoSuchTagSet' }, { status: 404 }));
  await expect(send()).rejects.toThrow('first entry');
});
