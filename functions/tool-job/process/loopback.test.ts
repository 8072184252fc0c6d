import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { stackResult } from '../../../shared/iac/jobs/outcome-codec.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';
import { loopbackExemption } from './loopback.ts';

const added = 'localhost,127.0.0.1,::1,127.0.0.0/8';

test.each([
  [{}, added, added],
  [{ NO_PROXY: 'a.test, .b.test,' }, `a.test,.b.test,${added}`, `a.test,.b.test,${added}`],
  [{ no_proxy: 'a.test', NO_PROXY: 'b.test' }, `a.test,${added}`, `b.test,${added}`],
  [{ no_proxy: 'a.test,localhost', NO_PROXY: '' }, `a.test,${added}`, `a.test,${added}`],
  [{ NO_PROXY: '*' }, '*', '*'],
])('loopback is added to the exemptions %j', (own, no_proxy, NO_PROXY) => {
  expect(loopbackExemption({ Https_Proxy: 'http://127.0.0.1:1', ...own })).toEqual({ no_proxy, NO_PROXY });
});

test('without a proxy, no variable is added', () => {
  expect(loopbackExemption({ HTTP_PROXY: '', NO_PROXY: 'a.test' })).toEqual({});
});

async function serve(answer: string) {
  const server = createServer((_request, response) => response.end(answer)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

async function servers() {
  const [proxy, port] = [await serve('proxied '), await serve('direct ')];
  const urls = `http://localhost:${port} http://127.0.0.1:${port} http://elsewhere.invalid`;
  return { proxy: `http://127.0.0.1:${proxy}`, curl: `curl -fs ${urls}` };
}

test.skipIf(!isInstalled('curl')).each([
  ['the machine', 'http_proxy'],
  ['the machine', 'ALL_PROXY'],
  ['the line', 'all_proxy'],
])('`setup` and the command reach loopback directly if %s sets %s', async (where, name) => {
  const [jobs, { proxy, curl }] = [openJobFixture(), await servers()];
  const [inherited, environment] = where === 'the line' ? [{}, { [name]: proxy }] : [{ [name]: proxy }, {}];
  const step = { text: curl, environment };
  const work = {
    ...workOn(await jobs.source({ 'stack/a': '' })),
    tool: 'command',
    do: 'run',
    outputs: {},
    setup: step,
    command: step,
  } as const;
  const { toolOutput } = await jobs.run(work, stackResult, undefined, { inherited });
  expect(toolOutput.match(/direct direct proxied/g)).toHaveLength(2);
});

test.skipIf(!isInstalled('curl') || !isInstalled('terraform'))(
  'so does a provisioner behind the policy’s proxy',
  async () => {
    const [jobs, { proxy, curl }] = [openJobFixture(), await servers()];
    const root = `terraform {\n backend "local" { path = "${jobs.folder}/state" }\n}
    resource "terraform_data" "a" {\n provisioner "local-exec" { command = "${curl}" }\n}`;
    const source = await jobs.source({ 'stack/main.tf': root });
    const { toolOutput } = await jobs.job(workOn(source, { do: 'plan-and-apply', environment: { http_proxy: proxy } }));
    expect(toolOutput).toContain('direct direct proxied');
  },
);
