/** The emulator has no CloudFormation, so a loopback server describes its stack. */
import { createServer } from 'node:http';
import { onTestFinished } from 'vitest';
import type { Emulator } from '../../../infra/local/emulator.ts';
import { withVariables } from '../../../infra/local/lambda/environment.ts';
import { tag } from '../../../infra/local/wire/xml.ts';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';

/** The content of a `DescribeStacks` result. */
export function describedStack({ outputs }: Emulator): string {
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
