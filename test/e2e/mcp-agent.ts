/** The MCP SDK's client, connected to `lockkeeper tools mcp` over stdio. */
import assert from 'node:assert/strict';
import { type CallToolRequestOptions, Client, type ClientOptions } from '@modelcontextprotocol/client';
import { StdioClientTransport, type StdioServerParameters } from '@modelcontextprotocol/client/stdio';

interface ToolEnvelope {
  readonly ok: boolean;
  readonly error?: { readonly code: string; readonly message: string; readonly hint: string };
  readonly [field: string]: unknown;
}

export interface Agent {
  readonly client: Client;
  /** Checks that the text, the structured content and `isError` agree. */
  call<Fields>(
    tool: string,
    args?: Record<string, unknown>,
    options?: CallToolRequestOptions,
  ): Promise<ToolEnvelope & Fields>;
  /** Every result so far, and the server's stderr. */
  output(): string;
}

export async function connectAgent(server: StdioServerParameters, options?: ClientOptions): Promise<Agent> {
  const transport = new StdioClientTransport({ ...server, stderr: 'pipe' });
  const { stderr } = transport;
  assert(stderr);
  let [logged, results] = ['', ''];
  stderr.on('data', (chunk: Buffer) => {
    logged += chunk.toString();
  });
  const client = new Client({ name: 'test-agent', version: '1.0.0' }, options);
  await client.connect(transport);
  // The client validates results against the output schemas that it has listed.
  await client.listTools();
  return {
    client,
    async call<Fields>(name: string, args = {}, requestOptions?: CallToolRequestOptions) {
      const result = await client.callTool({ name, arguments: args }, { timeout: 600_000, ...requestOptions });
      results += JSON.stringify(result);
      const envelope = result.structuredContent as ToolEnvelope & Fields;
      assert.deepEqual(result.content[0], { type: 'text', text: JSON.stringify(envelope) });
      assert.equal(result.isError, !envelope.ok);
      return envelope;
    },
    output: () => results + logged,
  };
}
