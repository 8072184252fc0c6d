import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StoryWorld } from '../e2e/demo/world.ts';
import { type DeployedParts, deployedHouse } from './house.ts';
import { queueOutputs } from './queues.ts';

/** The demo's context for a deployment. It has no invocation journal or table proxy, so `chapters.ts` replaces or omits chapters that need them. */
export function deployedWorld(parts: DeployedParts, folder: string): StoryWorld {
  const file = join(folder, 'functions.log');
  writeFileSync(file, '');
  const refuse = async (): Promise<never> => {
    throw new Error('a deployment has no table proxy');
  };
  return {
    house: deployedHouse(parts),
    folder,
    log: {
      file,
      print: (text) => void process.stdout.write(text),
      note: (message, error) => appendFileSync(file, `${message}${error === undefined ? '' : ` ${error instanceof Error ? error.stack : String(error)}`}\n`),
      restore: () => undefined,
    },
    journal: { file, invocations: () => [] },
    road: { url: '', leadTo: () => undefined, hold: refuse, release: refuse, close: async () => undefined },
    linesQueue: { url: String(parts.deployed.outputs[queueOutputs.lines]), client: parts.clients.sqs },
    pulls: new Map(),
    close: async () => undefined,
  };
}
