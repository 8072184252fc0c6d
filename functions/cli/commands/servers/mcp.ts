import { usageError } from '../../../../shared/errors/error.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { serveMcp } from '../../mcp/server.ts';
import { stdioTransport } from '../../mcp/stdio.ts';
import type { FrontEndContext } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';

/** Serves MCP on the process's stdin and stdout until the client disconnects. @throws LockkeeperError USAGE */
export async function mcpCommand(input: Input<never, 'json'>, context: FrontEndContext): Promise<CommandResult> {
  if (input.json) throw usageError('--json does not apply to mcp.', 'Remove it. Tool results are always JSON.');
  await serveMcp(stdioTransport(process.stdin, context.stdout ?? process.stdout), input, context);
  return { exit: 0, document: {}, text: () => '' };
}
