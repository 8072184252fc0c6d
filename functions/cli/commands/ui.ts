import { once } from 'node:events';
import { join } from 'node:path';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { checkTarget } from '../backends/check-target.ts';
import { declaredEnvironments } from '../checkout/plan-file.ts';
import type { Input } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';
import { openDriftInput } from '../ui/drift-input.ts';
import { createRoutes } from '../ui/routes.ts';
import { startUiServer } from '../ui/server.ts';
import type { CommandContext } from './command.ts';
import { decideCommand } from './decide.ts';

/** Serves the web console until the context's signal aborts. @throws LockkeeperError if the state, the drift file or the port cannot be opened. */
export async function uiCommand(input: Input<never, 'port' | 'driftFile'>, context: CommandContext): Promise<CommandResult> {
  const { backend, cwd, redactor, signal } = context;
  const file = input.driftFile === undefined ? undefined : await openDriftInput(input.driftFile, context);
  // Fail in the terminal rather than in the browser. A drift file needs no repository.
  if (file === undefined) await backend.read(async () => undefined);
  const routes = createRoutes({
    read: backend.read,
    async decide(verdict, digest) {
      await checkTarget(input, cwd, 'write');
      const { document } = await decideCommand(verdict)({ ...input, digest }, context);
      return document['receipt'] as RunReport;
    },
    flags: input,
    environments: declaredEnvironments(cwd, input.plan).declared ?? [],
    file,
  });
  const server = await startUiServer({ routes, redactor, port: input.port, assets: join(import.meta.dirname, 'ui') });
  const url = file === undefined ? server.url : server.url.replace('#/', '#/drift/file');
  return {
    exit: 0,
    document: { url },
    text: () => `The Lockkeeper console is running. Press Ctrl-C to stop.\n\n  ${url}\n\nKeep this address private: it can approve plans as you.\n`,
    stopped: (signal.aborted ? Promise.resolve() : once(signal, 'abort')).then(server.close),
  };
}
