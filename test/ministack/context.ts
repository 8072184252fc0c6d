import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DemoContext } from '../../functions/demo/context/context.ts';
import { type DeployedParts, deployedHarness } from './harness.ts';
import { queueOutputs } from './queues.ts';

/** The demo's context for a deployment. It has no invocation journal or table proxy, so `chapters.ts` replaces or omits chapters that need them. */
export function deployedContext(parts: DeployedParts, folder: string): DemoContext {
  const file = join(folder, 'functions.log');
  writeFileSync(file, '');
  const refuse = async (): Promise<never> => {
    throw new Error('a deployment has no table proxy');
  };
  return {
    harness: deployedHarness(parts),
    folder,
    log: {
      file,
      print: (text) => void process.stdout.write(text),
      note: (message, error) =>
        appendFileSync(
          file,
          `${message}${error === undefined ? '' : ` ${error instanceof Error ? error.stack : String(error)}`}\n`,
        ),
      restore: () => undefined,
    },
    journal: { file, invocations: () => [] },
    proxy: { url: '', setTarget: () => undefined, hold: refuse, release: refuse, close: async () => undefined },
    linesQueue: { url: String(parts.deployed.outputs[queueOutputs.lines]), client: parts.clients.sqs },
    pulls: new Map(),
    close: async () => undefined,
  };
}
