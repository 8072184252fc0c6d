import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { STSClient } from '@aws-sdk/client-sts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import type { ToolExit } from '../../process/run-tool.ts';
import { arn, credentials, described, fakeEks } from './eks.fixture.ts';
import { describeEks, type EksCluster } from './eks.ts';
import { withFreshToken } from './sign-in.ts';

const region = 'eu-west-1';
const signingDate = new Date('2026-03-04T05:06:07.890Z');
const active = described('https://ABC.gr7.eu-west-1.eks.amazonaws.com', 'Y2E=');

const open = (environment: Readonly<Record<string, string>>, cluster = 'shop'): Promise<EksCluster> =>
  describeEks({ work: { do: 'plan', environment }, sleep: async () => {} }, { cluster, region }, () => +signingDate);

/** The SDK's signer is the reference. The client sends nothing. */
const sdkSigner = () => new STSClient({ region, credentials, endpoint: 'http://127.0.0.1' }).config.signer();

describe('EKS', () => {
  it('is asked for the endpoint and authority, with the signature that the SDK makes', async () => {
    const { environment, requests } = await fakeEks([503, {}], [429, {}], active);

    const found = await open(environment);

    expect(found).toMatchObject({ arn, cluster: { 'certificate-authority-data': 'Y2E=' } });
    const { url: path = '', headers: sent } = requests[2] ?? expect.unreachable();
    const request = { method: 'GET', protocol: 'http:', hostname: '', path, headers: { host: sent.host ?? '' } };
    const options = { signingDate, signingService: 'eks', unsignableHeaders: new Set(['x-amz-content-sha256']) };
    const { headers } = await (await sdkSigner()).sign(request, options);
    expect([path, sent.authorization]).toEqual(['/clusters/shop', headers['authorization']]);
    expect(sent['x-amz-security-token']).toBe(credentials.sessionToken);
  });

  it('gets a token that the SDK would presign, for this cluster and its reported endpoint only [SEC-481]', async () => {
    const { environment, requests } = await fakeEks(active);

    const { token, cluster } = await open(environment);

    const url = new URL(Buffer.from(/^k8s-aws-v1\.([\w-]+)$/.exec(await token())?.[1] ?? '', 'base64url').toString());
    const headers = { host: 'sts.eu-west-1.amazonaws.com', 'x-k8s-aws-id': 'shop' };
    const query = { Action: 'GetCallerIdentity', Version: '2011-06-15' };
    const request = { method: 'GET', protocol: 'https:', hostname: headers.host, path: '/', query, headers };
    const signer = (await sdkSigner()) as unknown as { presign(...args: object[]): Promise<{ query: object }> };
    const expected = await signer.presign(request, { signingDate, signingService: 'sts', expiresIn: 60 });
    expect([url.host, Object.fromEntries(url.searchParams)]).toEqual([headers.host, expected.query]);
    expect(cluster.server).toBe('https://ABC.gr7.eu-west-1.eks.amazonaws.com');
    await expect(open(environment, '../other')).rejects.toThrow('needs the name of an EKS cluster');
    expect(requests).toHaveLength(1);
  });

  it.each([
    [403, { message: credentials.sessionToken }, 'Allow `stacks.plan_role` `eks:DescribeCluster`'],
    [404, {}, 'has no EKS cluster shop in eu-west-1'],
    [200, { cluster: { arn, status: 'CREATING', certificateAuthority: {} } }, 'has no endpoint yet'],
    [200, described('http://plain.example', 'Y2E=')[1], 'has no endpoint yet'],
    [307, {}, 'HTTP 307'],
    [500, {}, 'HTTP 500. Run again'],
  ])('explains the answer %i without quoting it', async (status, body, why) => {
    const { environment } = await fakeEks([status, body]);
    const message = await open(environment).catch((error: Error) => error.message);
    expect(message).toContain(why);
    expect(message).not.toContain('CANARY');
  });

  it('needs the policy’s role', async () => {
    const { environment } = await fakeEks(active);
    await expect(open({ ...environment, AWS_ACCESS_KEY_ID: '' })).rejects.toThrow('Set `stacks.plan_role`');
  });

  it('tokens are renewed while one call outlasts their 15 minutes, and not after it', async () => {
    vi.useFakeTimers({ now: 0 });
    onTestFinished(() => void vi.useRealTimers());
    const [file, call] = [join(scratchFolder(), 'token'), Promise.withResolvers<ToolExit>()];
    const minute = async (): Promise<string> => String(Date.now() / 60_000);
    const running = withFreshToken(() => call.promise, file, minute, Date.now)({ program: 'helm', args: [] });

    await vi.advanceTimersByTimeAsync(0);
    expect(readFileSync(file, 'utf8')).toBe('0');
    await vi.advanceTimersByTimeAsync(22 * 60_000);
    expect(readFileSync(file, 'utf8')).toBe('20');
    call.resolve({ end: 'stopped' });
    await running;
    expect(vi.getTimerCount()).toBe(0);
  });
});
