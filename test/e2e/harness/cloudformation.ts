/** The emulator has no CloudFormation, so a loopback server describes its stack. */

import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import type { Emulator } from '../../../infra/local/emulator.ts';
import { withVariables } from '../../../infra/local/lambda/environment.ts';
import { tag } from '../../../infra/local/wire/xml.ts';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { signedIn } from '../../contract/signed-in.ts';
import type { EmulatorHarness } from './harness.ts';

/** The content of a `DescribeStacks` result. */
function describedStack({ outputs }: Emulator): string {
  const members = Object.entries(outputs).map(
    ([key, value]) => `<member>${tag('OutputKey', key)}${tag('OutputValue', value)}</member>`,
  );
  return `<Stacks><member><Outputs>${members.join('')}</Outputs></member></Stacks>`;
}

/** Answers every request with the stack until the test ends. Returns the address. */
export async function serveStack(emulator: Emulator): Promise<string> {
  const stacks = describedStack(emulator);
  const body = `<DescribeStacksResponse><DescribeStacksResult>${stacks}</DescribeStacksResult></DescribeStacksResponse>`;
  const server = await listenOnLoopback(createServer((_request, response) => response.end(body)));
  onTestFinished(() => server.close());
  return server.url;
}

/** For a command with `--installation` in this process, whose CloudFormation client takes its endpoint from `process.env`. */
export async function withStack<T>(emulator: Emulator, command: () => Promise<T>): Promise<T> {
  return withVariables({ AWS_ENDPOINT_URL_CLOUDFORMATION: await serveStack(emulator) }, command);
}

/** The variables of a CLI process that robin starts. A loopback server answers what the emulator lacks: the stack and the caller. */
export async function credentialsOfRobin(harness: EmulatorHarness): Promise<Record<string, string | undefined>> {
  const results = {
    DescribeStacks: describedStack(harness.emulator),
    GetCallerIdentity: tag('Arn', `${roleOf('robin').replace('iam', 'sts').replace('role/', 'assumed-role/')}/laptop`),
  };
  const server = await listenOnLoopback(
    createServer(async (request, response) => {
      const action = new URLSearchParams(await text(request)).get('Action') as keyof typeof results;
      response.end(`<${action}Response><${action}Result>${results[action]}</${action}Result></${action}Response>`);
    }),
  );
  onTestFinished(() => server.close());
  const endpoints = { AWS_ENDPOINT_URL: server.url, AWS_ENDPOINT_URL_STS: server.url };
  return { ...(await signedIn(harness, 'robin')), ...endpoints, AWS_EC2_METADATA_DISABLED: 'true' };
}
