import { ServiceQuotasClient } from '@aws-sdk/client-service-quotas';
import { expect, onTestFinished, test } from 'vitest';
import { scriptedEndpoint } from '../../../../test/contract/scripted-endpoint.ts';
import { buildQuotaFinding, largerQuotaFindings, readBuildQuota } from './build-quota.ts';

/** Service Quotas gives these responses in turn: a value, or the name of an exception. */
async function checkWith(...answers: (number | string)[]) {
  const endpoint = await scriptedEndpoint(() => {
    const next = answers.shift();
    return typeof next === 'number'
      ? { body: { Quota: { Value: next } } }
      : { status: 400, body: { __type: next, message: 'canary-secret' } };
  });
  onTestFinished(endpoint.stop);
  const client = new ServiceQuotasClient({
    endpoint: endpoint.url,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  });
  return { finding: await buildQuotaFinding(() => readBuildQuota(client)), requests: endpoint.requests };
}

test('a CodeBuild quota of zero fails the check and names the command that raises it', async () => {
  const { finding, requests } = await checkWith(0);
  expect(finding).toMatchObject({ ok: false, remedy: [expect.stringContaining('request-service-quota-increase')] });
  expect(requests).toEqual([
    { operation: 'GetServiceQuota', input: { ServiceCode: 'codebuild', QuotaCode: 'L-9D07B6EF' } },
  ]);
});

test('a larger quota passes', async () => {
  expect((await checkWith(15)).finding).toEqual({
    check: 'build quota',
    ok: true,
    says: 'the account may run 15 CodeBuild builds at once',
  });
});

test('without an applied quota the default counts, and a quota of one is a note', async () => {
  const { finding, requests } = await checkWith('NoSuchResourceException', 1);
  expect(finding).toMatchObject({
    ok: true,
    says: expect.stringContaining('1 CodeBuild build at a time'),
    remedy: [expect.any(String)],
  });
  expect(requests[1]?.operation).toBe('GetAWSDefaultServiceQuota');
});

test('an unreadable quota is a note that names the permission', async () => {
  const { finding } = await checkWith('AccessDeniedException');
  expect(finding).toMatchObject({
    ok: true,
    says: expect.stringContaining('AccessDeniedException'),
    remedy: [expect.stringContaining('GetServiceQuota')],
  });
  expect(JSON.stringify(finding)).not.toContain('canary-secret');
});

test('a size whose own quota is zero gets a note with that quota’s code', async () => {
  expect(await largerQuotaFindings(async (size) => (size === 'medium' ? 0 : 15))).toMatchObject([
    {
      ok: true,
      says: expect.stringContaining('`size: medium` cannot start'),
      remedy: [expect.stringContaining('L-2DC20C30')],
    },
  ]);
});
