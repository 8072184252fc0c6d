import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { APIGatewayProxyEventV2, Context } from 'aws-lambda';
import { beforeEach, describe, expect, it } from 'vitest';
import { controlMessage } from '../../events/control/control-message.ts';
import { inboundEvent } from '../../events/inbound-event.ts';
import { isQueueBranch } from '../../shared/intake/github/triggers/merge-group.ts';
import { countingIds } from '../../test/support/ports/counting-ids.ts';
import { type ManualClock, manualClock } from '../../test/support/ports/manual-clock.ts';
import { type MemoryQueues, memoryQueues } from '../../test/support/ports/memory-queues.ts';
import { type MemoryTable, memoryTable } from '../../test/support/ports/memory-table.ts';
import { allowList } from '../runtime/allow-list.ts';
import { MAX_BODY_BYTES } from './admission.ts';
import { inboundEventId } from './parse-event.ts';
import { webhook } from './webhook.ts';

const secret = 'a secret of the webhook';
const delivery = '72d3162e-cc78-11e3-81ab-4c9367dc0958';
const sample = (name: string) => readFileSync(new URL(`../../events/samples/${name}.json`, import.meta.url), 'utf8');
const pullRequest = sample('github-pull-request');

let table: MemoryTable;
let queues: MemoryQueues;
let clock: ManualClock;
let lines: { level: string; message: string; fields: Record<string, unknown> }[];

beforeEach(() => {
  table = memoryTable();
  clock = manualClock();
  queues = memoryQueues(clock);
  lines = [];
});

interface Sent {
  readonly body?: string;
  readonly event?: string;
  readonly id?: string;
  readonly signature?: string | null;
  readonly base64?: boolean;
  readonly repositories?: string;
  readonly secret?: () => Promise<string>;
}

async function send({
  body = pullRequest,
  event = 'pull_request',
  id = delivery,
  signature,
  base64 = false,
  repositories = 'acme/*',
  ...rest
}: Sent = {}) {
  const log = Object.fromEntries(
    ['info', 'warn', 'error'].map((level) => [
      level,
      (message: string, fields: Record<string, unknown> = {}) => lines.push({ level, message, fields }),
    ]),
  ) as unknown as Parameters<typeof webhook>[0]['log'];
  const handler = webhook({
    secret: rest.secret ?? (async () => secret),
    allows: allowList(repositories),
    table: table.table,
    queues: queues.queues,
    clock,
    ids: countingIds(),
    log,
  });
  const headers: Record<string, string> = { 'x-github-event': event, 'x-github-delivery': id };
  if (signature !== null) headers['x-hub-signature-256'] = signature ?? signed(body);
  const request = {
    headers,
    body: base64 ? Buffer.from(body).toString('base64') : body,
    isBase64Encoded: base64,
  } as unknown as APIGatewayProxyEventV2;
  return handler(request, {} as Context);
}

const signed = (body: string, key = secret) => `sha256=${createHmac('sha256', key).update(body).digest('hex')}`;
const changed = (text: string, change: (payload: Record<string, Record<string, unknown>>) => void) => {
  const payload = JSON.parse(text);
  change(payload);
  return JSON.stringify(payload);
};
/** The sample comment payload with overrides. */
const comment = (change: (comment: Record<string, unknown>) => object, more: object = {}) => {
  const payload = JSON.parse(sample('github-issue-comment'));
  return JSON.stringify({ ...payload, comment: change(payload.comment), ...more });
};
const callCounts = () => [table.calls.length, queues.sent.length];

describe('an accepted delivery', () => {
  it('is stored and queued in two calls, and returns 202 with the event id [SEC-5]', async () => {
    const answer = await send();

    expect(answer.statusCode).toBe(202);
    expect(JSON.parse(answer.body ?? '')).toEqual({ intake: inboundEventId(delivery) });
    expect(table.calls.map((call) => call.op)).toEqual(['write']);
    expect(queues.sent.map((one) => controlMessage.parse(one.message))).toEqual([
      { format: 1, run: inboundEventId(delivery), group: '1296269' },
    ]);
    expect(lines).toHaveLength(1);
  });

  it('stores a valid item that is due immediately', async () => {
    await send();

    const { pk: _pk, sk: _sk, ...item } = table.peek(`RUN#${inboundEventId(delivery)}`, 'META') ?? { pk: '', sk: '' };
    const now = new Date(clock.now()).toISOString();
    expect(inboundEvent.parse(item)).toMatchObject({
      event: 'pull_request',
      action: 'opened',
      deliveryId: delivery,
      status: 'recorded',
      since: now,
      receivedAt: now,
    });
    expect(item['pullRequest']).toEqual({
      number: 42,
      headSha: '6dcb09b5b57875f334f61aebed695e2e4193db5e',
      headBranch: 'feat/checkout',
      fork: false,
    });
    expect(inboundEvent.parse(item).repository).toEqual({
      id: '1296269',
      owner: 'acme',
      name: 'storefront',
      defaultBranch: 'main',
    });
  });

  it('stores a deployment without the URL’s query', async () => {
    await send({ body: sample('github-deployment-status'), event: 'deployment_status' });

    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item['deployment']).toEqual({
      sha: '6dcb09b5b57875f334f61aebed695e2e4193db5e',
      environment: 'Preview',
      state: 'success',
      targetUrl: 'https://storefront-git-feat-checkout.vercel.app/',
    });
  });

  it('[SEC-1021] stores nothing for the status of a deployment that Lockkeeper recorded', async () => {
    const payload = JSON.parse(sample('github-deployment-status'));
    payload.deployment.task = 'deploy:lockkeeper';

    const { statusCode } = await send({ body: JSON.stringify(payload), event: 'deployment_status' });

    expect([statusCode, table.items()]).toEqual([204, []]);
  });

  it('stores a base branch change in a newer format', async () => {
    expect((await send({ body: sample('github-pull-request-edited') })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 6, event: 'pull_request', action: 'edited', pullRequest: { number: 42 } });
  });

  it.each([
    ['another repository', { id: 7 }],
    ['a fork that is gone', null],
  ])('detects a fork: %s', async (_, repo) => {
    await send({
      body: changed(pullRequest, (payload) => {
        (payload['pull_request']?.['head'] as Record<string, unknown>)['repo'] = repo;
      }),
    });
    expect(table.items()[0]?.['pullRequest']).toMatchObject({ fork: true });
  });

  it.each([
    ['a push', 'push', 'github-push', { push: { branch: 'main', sha: '6dcb09b5b57875f334f61aebed695e2e4193db5e' } }],
    [
      '"Re-run" on a check',
      'check_run',
      'github-check-run',
      { check: { sha: '6dcb09b5b57875f334f61aebed695e2e4193db5e', externalId: '3f1c9a7e5b2d4860a1c3e5f708192a3b' } },
    ],
    [
      '"Re-run all checks"',
      'check_suite',
      'github-check-suite',
      { suite: { sha: '6dcb09b5b57875f334f61aebed695e2e4193db5e' } },
    ],
    [
      'a comment that asks for a retry, without its text',
      'issue_comment',
      'github-issue-comment',
      { comment: { pullRequest: 42, id: 1 } },
    ],
  ])('stores the required fields of %s in a newer format', async (_, event, name, kept) => {
    expect((await send({ body: sample(name), event })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 2, event, sender: { login: 'mona', type: 'User' }, ...kept });
    expect(JSON.stringify(item)).not.toContain('Neon was down');
  });

  it.each([
    ['an edit', (body: string) => body],
    [
      'an edit that emptied it',
      (body: string) =>
        body.replace('"body": "<!-- lockkeeper:dashboard v=\\"1\\" -->\\r\\n**0 pending**"', '"body": ""'),
    ],
  ])('stores %s of the dashboard without its body', async (_, change) => {
    const body = change(sample('github-issues'));
    expect((await send({ body, event: 'issues' })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 7, event: 'issues', action: 'edited', issue: { number: 7 } });
    expect(JSON.stringify(item)).not.toContain('pending');
  });

  it.each(['/lockkeeper retry', '  /lockkeeper retry  ', '/lockkeeper  retry\r\nplease'])(
    'accepts the comment %j',
    async (body) => {
      expect((await send({ body: comment((one) => ({ ...one, body })), event: 'issue_comment' })).statusCode).toBe(202);
    },
  );

  it.each([
    ['/lockkeeper adopt env', { verb: 'adopt', line: 'env' }],
    ['  /lockkeeper  reconcile\tenv \r\nplease', { verb: 'reconcile', line: 'env' }],
    [
      '/lockkeeper accept env until 7d the vendor  asked',
      { verb: 'accept', line: 'env', until: '7d', reason: 'the vendor asked' },
    ],
    ['/lockkeeper accept env for ever', { verb: 'accept', line: 'env', reason: 'for ever' }],
  ])('parses the line command %j and stores it in a newer format', async (body, command) => {
    expect((await send({ body: comment((one) => ({ ...one, body })), event: 'issue_comment' })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 3, comment: { pullRequest: 42, id: 1, said: command } });
  });

  it.each([
    ['a:3f2a9c81e4d0Vb3x_Q', { verb: 'approve', digest: '3f2a9c81e4d0', question: 'Vb3x_Q' }],
    ['r:3f2a9c81e4d0Vb3x_Q', { verb: 'reject', digest: '3f2a9c81e4d0', question: 'Vb3x_Q' }],
    ['reconcile', { verb: 'reconcile' }],
  ])('stores the clicked button %s and its check [SEC-85]', async (identifier, pressed) => {
    const body = sample('github-check-run-pressed').replace('a:3f2a9c81e4d0Vb3x_Q', identifier);
    expect((await send({ body, event: 'check_run' })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({
      format: 4,
      event: 'check_run',
      action: 'requested_action',
      check: { id: 4, pressed },
    });
  });

  it('stores a recreate of two lines in a format that older versions refuse', async () => {
    const body = comment((one) => ({ ...one, body: '/lockkeeper apply --recreate db --recreate migrate' }));
    expect((await send({ body, event: 'issue_comment' })).statusCode).toBe(202);
    expect(table.items()).toMatchObject([{ format: 17, comment: { said: { line: 'db', others: ['migrate'] } } }]);
  });

  it('stores a partial apply in a format that older versions refuse', async () => {
    const body = comment((one) => ({ ...one, body: '/lockkeeper apply --only net --env production' }));
    expect((await send({ body, event: 'issue_comment' })).statusCode).toBe(202);
    const release = { verb: 'apply', selection: { only: ['net'] } };
    expect(table.items()).toMatchObject([{ format: 12, comment: { release, only: { env: 'production' } } }]);
  });

  it.each([
    ['/lockkeeper withdraw 3f2a9c81e4d0', { verb: 'withdraw', of: '3f2a9c81e4d0' }],
    ['/lockkeeper cancel 91c122b75469\r\nbecause', { verb: 'cancel', of: '91c122b75469' }],
    ['/lockkeeper  undo 91c122b75469', { verb: 'undo', of: '91c122b75469' }],
  ])('parses the run command %j and stores it in a newer format', async (text, wished) => {
    const body = comment((one) => ({ ...one, body: text }), {
      issue: { number: 42, state: 'closed', pull_request: {} },
    });
    expect((await send({ body, event: 'issue_comment' })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 5, comment: { pullRequest: 42, wished } });
    expect(JSON.stringify(item)).not.toContain('because');
  });

  it.each([
    ['/lockkeeper approve 3f2a9c81e4d0', { verdict: 'approve', digest: '3f2a9c81e4d0' }],
    ['/lockkeeper  reject 3f2a9c81\r\nbecause', { verdict: 'reject', digest: '3f2a9c81' }],
    ['/lockkeeper approve', { verdict: 'approve', digest: '(none)' }],
  ])('parses the decision %j, also on a merged pull request', async (text, answered) => {
    const body = comment((one) => ({ ...one, body: text }), {
      issue: { number: 42, state: 'closed', pull_request: {} },
    });
    expect((await send({ body, event: 'issue_comment' })).statusCode).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 4, comment: { pullRequest: 42, answered } });
    expect(JSON.stringify(item)).not.toContain('because');
  });

  it.each([
    ['/lockkeeper approve 3f2a9c81e4d0 4f2a9c81e4d0 canary', {}, { why: 'text', verb: 'approve' }],
    ['/lockkeeper adopt', {}, { why: 'argument', verb: 'adopt' }],
    ['/lockkeeper canary', {}, { why: 'verb' }],
    ['/lockkeeper retry canary', { issue: { number: 42, state: 'open' } }, { why: 'issue' }],
    [
      '/lockkeeper prune canary',
      { action: 'edited', changes: { body: { from: '/lockkeeper prun' } } },
      { why: 'edited' },
    ],
  ])('stores %j for a reply, without its text', async (text, more, unclear) => {
    expect(
      (await send({ body: comment((one) => ({ ...one, body: text }), more), event: 'issue_comment' })).statusCode,
    ).toBe(202);
    const [{ pk: _pk, sk: _sk, ...item } = { pk: '', sk: '' }] = table.items();
    expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect(item).toMatchObject({ format: 10, comment: { pullRequest: 42, unclear } });
    expect(JSON.stringify(item)).not.toContain('canary');
  });

  it('may arrive in base64: the signature is over the decoded bytes', async () => {
    expect((await send({ base64: true })).statusCode).toBe(202);
  });

  it('is queued again on redelivery, without a read or a new item', async () => {
    await send();
    const first = table.items();
    table.calls.length = 0;
    const answer = await send();

    expect(answer.statusCode).toBe(202);
    expect(table.items()).toEqual(first);
    expect(table.calls.map((call) => call.op)).toEqual(['write']);
    expect(queues.sent).toHaveLength(2);
    expect(queues.sent[1]).toEqual(queues.sent[0]);
  });

  it('retries the put after a lost response and stores one event', async () => {
    table.faults.loseResponse(() => true, 'done');
    expect((await send()).statusCode).toBe(202);
    expect(table.items()).toHaveLength(1);
    expect(queues.sent).toHaveLength(1);
  });

  it('returns 503 and queues nothing if DynamoDB does not respond', async () => {
    table.faults.loseResponse(() => true, 'never', 2);
    expect((await send()).statusCode).toBe(503);
    expect(queues.sent).toHaveLength(0);
    expect(lines.map((line) => line.level)).toEqual(['error']);
  });

  it('stays due after a crash before queuing, and is queued on redelivery', async () => {
    queues.faults.fail(() => true, new Error('the queue is away'));
    expect((await send()).statusCode).toBe(503);
    expect(await table.table.list({ index: 'due', partition: 'recorded' })).toHaveLength(1);

    expect((await send()).statusCode).toBe(202);
    expect(queues.sent).toHaveLength(1);
    expect(table.items()).toHaveLength(1);
  });
});

describe('an ignored or rejected delivery', () => {
  const tooLarge = ' '.repeat(MAX_BODY_BYTES + 1);
  const notAllowed = 'other/repository';
  const wrong = signed('something else');

  it.each<[number, string, Sent]>([
    [
      413,
      'an oversized body, whatever else is wrong',
      { body: tooLarge, signature: wrong, event: 'watch', repositories: notAllowed },
    ],
    [413, 'an oversized body in base64', { body: tooLarge, base64: true }],
    [
      401,
      'a bad signature before broken JSON',
      { body: '{', signature: wrong, event: 'watch', repositories: notAllowed },
    ],
    [401, 'a signature under another secret', { signature: signed(pullRequest, 'guessed') }],
    [401, 'a missing signature', { signature: null }],
    [401, 'an empty signature', { signature: '' }],
    [400, 'broken JSON before an event that is not handled', { body: '{', event: 'watch', repositories: notAllowed }],
    [400, 'JSON that is not an object', { body: '[]' }],
    [400, 'no body at all', { body: '' }],
    [400, 'a form instead of JSON', { body: 'payload=%7B%7D' }],
    [204, 'an event that is not handled before the allow-list', { event: 'watch', repositories: notAllowed }],
    [204, 'an action that is not handled', { body: pullRequest.replace('"opened"', '"assigned"') }],
    [
      204,
      'an edited title',
      {
        body: sample('github-pull-request-edited').replace(
          '"base": {\n      "ref": {\n        "from"',
          '"title": {\n      "ref": {\n        "from"',
        ),
      },
    ],
    [204, 'an event named like a property of every object', { event: 'constructor' }],
    [204, 'a push of a tag', { body: sample('github-push').replace('refs/heads/main', 'refs/tags/v1'), event: 'push' }],
    [
      204,
      'a deleted branch',
      { body: sample('github-push').replace('"deleted": false', '"deleted": true'), event: 'push' },
    ],
    [
      204,
      'a push to another branch than the default one',
      { body: sample('github-push').replace('refs/heads/main', 'refs/heads/feat'), event: 'push' },
    ],
    [
      204,
      'a check of another app’s that has no external id',
      { body: sample('github-check-run').replace('3f1c9a7e5b2d4860a1c3e5f708192a3b', ''), event: 'check_run' },
    ],
    [
      204,
      'a check that only ended',
      { body: sample('github-check-run').replace('rerequested', 'completed'), event: 'check_run' },
    ],
    [
      204,
      'a button on a foreign check',
      { body: sample('github-check-run-pressed').replace('a:3f2a9c81e4d0Vb3x_Q', 'fix-lint'), event: 'check_run' },
    ],
    [
      204,
      'a check suite that only ended',
      { body: sample('github-check-suite').replace('rerequested', 'completed'), event: 'check_suite' },
    ],
    [
      204,
      'a comment that says something else first',
      { body: comment((one) => ({ ...one, body: 'Try /lockkeeper retry' })), event: 'issue_comment' },
    ],
    [
      204,
      'an edit that leaves a comment’s command as it was',
      { body: sample('github-issue-comment').replace('"created"', '"edited"'), event: 'issue_comment' },
    ],
    [
      204,
      'a program’s comment',
      { body: comment((one) => one, { sender: { login: 'dependabot[bot]', type: 'Bot' } }), event: 'issue_comment' },
    ],
    [
      204,
      'an issue that a person opened',
      { body: sample('github-issues').replace('"type": "Bot"', '"type": "User"'), event: 'issues' },
    ],
    [
      204,
      'an app’s issue that is not the dashboard',
      { body: sample('github-issues').replaceAll('lockkeeper:dashboard', 'renovate:dashboard'), event: 'issues' },
    ],
    [
      204,
      'an edit of the dashboard by the App itself',
      { body: sample('github-issues').replace('"login": "mona"', '"login": "lockkeeper[bot]"'), event: 'issues' },
    ],
    [
      204,
      'a dashboard that was pinned',
      { body: sample('github-issues').replace('"edited"', '"pinned"'), event: 'issues' },
    ],
    [400, 'an issue of another shape', { body: '{"action":"edited"}', event: 'issues' }],
    [400, 'a push of another shape', { body: sample('github-push').replace('"after"', '"behind"'), event: 'push' }],
    [400, 'a handled event of another shape', { body: '{"action":"opened"}' }],
    [400, 'a handled event without delivery id', { id: '' }],
    [403, 'a repository off the allow-list', { repositories: notAllowed }],
    [403, 'any repository under an empty allow-list', { repositories: '' }],
    [200, 'a ping', { body: sample('github-ping'), event: 'ping', repositories: '' }],
  ])('%i for %s: one log line, nothing stored, nothing queued', async (status, what, sent) => {
    const answer = await send(sent);

    expect(answer.statusCode).toBe(status);
    // Before a 403, one read looks for a former name. For a finished check, one looks for waiting runs.
    const reads = status === 403 || what.endsWith('that only ended') ? ['get'] : [];
    expect([table.calls.map(({ op }) => op), queues.sent]).toEqual([reads, []]);
    expect(lines).toHaveLength(1);
    expect(lines[0]?.fields['status']).toBe(status);
  });

  it('accepts a body of exactly the size limit', async () => {
    const body = pullRequest + ' '.repeat(MAX_BODY_BYTES - Buffer.byteLength(pullRequest));
    expect((await send({ body })).statusCode).toBe(202);
  });

  it('never logs the secret or the expected signature [SEC-58]', async () => {
    await send({ signature: wrong });
    expect(JSON.stringify(lines)).not.toContain(secret);
    expect(JSON.stringify(lines)).not.toContain(signed(pullRequest).slice(7));
  });

  it('returns 503 and stores nothing if the secret cannot be read', async () => {
    const answer = await send({ secret: () => Promise.reject(new Error('no secret today')) });
    expect(answer.statusCode).toBe(503);
    expect(callCounts()).toEqual([0, 0]);
  });
});

describe('a recorded GitHub payload', () => {
  const definitions: { name: string; examples: object[] }[] = createRequire(import.meta.url)(
    '@octokit/webhooks-examples',
  );
  const examples = definitions.flatMap(({ name, examples }) => examples.map((payload, at) => ({ name, at, payload })));

  it('of a merge group is recorded with its branch and commit, unless the group was destroyed', async () => {
    const payload = examples.find(({ name }) => name === 'merge_group')?.payload as {
      merge_group: { head_sha: string };
    };
    for (const action of ['checks_requested', 'destroyed'])
      await send({
        body: JSON.stringify({ ...payload, action }),
        event: 'merge_group',
        id: `group-${action.length}`,
        repositories: '*',
      });
    expect(table.items()).toMatchObject([
      { format: 8, mergeGroup: { sha: payload.merge_group.head_sha, branch: expect.toSatisfy(isQueueBranch) } },
    ]);
  });

  it('returns a status below 500 and stores only valid items', async () => {
    expect(examples.length).toBeGreaterThan(300);
    const seen = new Map<number, number>();
    for (const { name, at, payload } of examples) {
      const { statusCode = 0 } = await send({
        body: JSON.stringify(payload),
        event: name,
        id: `${name}-${at}`,
        repositories: '*',
      });
      expect(statusCode, `${name} ${at}`).toBeLessThan(500);
      seen.set(statusCode, (seen.get(statusCode) ?? 0) + 1);
    }
    for (const { pk: _pk, sk: _sk, ...item } of table.items())
      expect(inboundEvent.safeParse(item).error).toBeUndefined();
    expect([...seen.keys()].sort()).toEqual([200, 202, 204]);
    expect(table.items()).toHaveLength(seen.get(202) ?? 0);
  });
});
