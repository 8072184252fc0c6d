import { defaultPlanName } from '../../checkout/plan-name.ts';
import { locateScope, resolveCheckout, resolveScope } from '../../checkout/release.ts';
import type { Context } from '../../model/context.ts';
import type { Backend } from '../backend.ts';
import { confirmManualStep, startLocalRun, startLocalScan } from './start-run.ts';
import type { StorageOptions } from './storage.ts';
import { createStorage } from './storage.ts';
import { createLocalWriter } from './writer.ts';

/** Runs commands on this machine, as the operating system's user. */
export function createLocalBackend(options: StorageOptions, context: Context): Backend {
  const storage = createStorage(options, context);
  const { cwd, environment } = context;
  const local = { ...context, storage, target: options };
  return {
    async read(use) {
      const { repository } = await resolveCheckout(cwd);
      return storage.read((store) => use({ store, repository }));
    },
    async readScope(selector, use) {
      const scope = locateScope(await resolveScope(selector, environment, cwd), defaultPlanName);
      return storage.read((store) => use({ store, repository: scope.repository }, scope));
    },
    async write(_purpose, use) {
      const checkout = await resolveCheckout(cwd);
      return storage.write(checkout.folder, (sessions) => use(createLocalWriter(sessions, checkout, context)));
    },
    run: (request) => (request.lineCommand?.verb === 'confirm' ? confirmManualStep(request, request.lineCommand.line, local) : startLocalRun(request, local)),
    scan: (request) => startLocalScan(request, local),
  };
}
