import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { expect, test } from 'vitest';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { approvalRequestOf } from '../../../test/support/harness/stored-run.ts';
import { serveUi, shellSecret } from '../../../test/support/ui/serve.ts';

/** `fetch` cannot set the Host header. */
async function statusOf(method: string, url: string, headers: Record<string, string>): Promise<number | undefined> {
  const [response] = (await once(request(url, { method, headers }).end(), 'response')) as [IncomingMessage];
  return response.resume().statusCode;
}

test('reads and decisions need the token, host and origin of this launch [SEC-160]', async () => {
  const harness = createHarness('local');
  const { digest } = approvalRequestOf(await runAwaitingApproval(harness, [{ id: 'a', things: { a: '1' } }]));
  const [{ origin, authorization }, other] = [await serveUi(harness), await serveUi(harness)];
  const approve = `${origin}/api/approve?digest=${digest}`;
  const host = `other.example:${new URL(origin).port}`;
  for (const [method, url] of [
    ['GET', `${origin}/api/overview`],
    ['POST', approve],
  ] as const) {
    expect(await statusOf(method, url, { origin })).toBe(401);
    expect(await statusOf(method, url, { origin, authorization: other.authorization })).toBe(401);
    expect(await statusOf(method, url, { authorization, origin: other.origin })).toBe(403);
    expect(await statusOf(method, url, { authorization, origin: 'null' })).toBe(403);
    expect(await statusOf(method, url, { authorization, host, origin: `http://${host}` })).toBe(403);
  }
  expect(await statusOf('POST', approve, { authorization })).toBe(403);
  expect(await statusOf('GET', approve, { authorization })).toBe(404);
  expect(await statusOf('POST', approve.slice(0, -1), { authorization, origin })).toBe(400);
  expect(harness.provider.names()).toEqual([]);
  expect(await statusOf('POST', approve, { authorization, origin })).toBe(200);
  expect(harness.provider.names()).toEqual(['a=1']);
});

test('the page has a strict content security policy', async () => {
  const { origin } = await serveUi(createHarness('local'));
  const policy = (await fetch(origin)).headers.get('content-security-policy');
  expect(policy).toMatch(/default-src 'none'.*frame-ancestors 'none'/);
  expect(policy).not.toMatch(/unsafe|\*|https?:/);
});

test('no response holds a secret, ciphertext, fingerprint or task token [SEC-161]', async () => {
  const harness = createHarness('local');
  harness.secrets.set('PIN', 'CANARY-resolved');
  const run = await runAwaitingApproval(harness, [
    { id: 'a', things: { pin: { secret: 'env://PIN' }, pasted: shellSecret } },
  ]);
  const params = {
    run: run.id,
    digest: approvalRequestOf(run).digest,
    plan: 'main',
    environment: 'production',
    scope: 'main',
  };
  const ui = await serveUi(harness);
  const readAll = () =>
    Promise.allSettled((['overview', 'run', 'approval', 'receipts'] as const).map((name) => ui.get(name, params)));
  const responses = JSON.stringify([
    await readAll(),
    await ui.post('approve', params),
    await readAll(),
    await Promise.allSettled([ui.get('run', { run: shellSecret })]),
  ]);
  expect(responses).toContain('(secret)');
  expect(responses).not.toMatch(/CANARY|"(token|sealed|mac)":/);
});
