import { posix } from 'node:path';
import { usageError } from '../../../../shared/errors/error.ts';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { assertNotMoved } from '../../../../shared/store/moves/move-mark.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { inCi } from '../../checkout/git/ci-variables.ts';
import { isFile } from '../../checkout/project/plan-name.ts';
import { locateScope, resolveCheckout, resolveScope, withRepositoryId } from '../../checkout/release.ts';
import { withoutStateVariables } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import type { Backend } from '../backend.ts';
import { noteIfMoved } from '../moved-state.ts';
import { locateState } from './locate-state.ts';
import { checkRole } from './postgres/role.ts';
import { findKnownPlans, hasDefaultPlan, holderOf, plansWithState, selectPlan } from './select-plan.ts';
import { confirmManualStep, startLocalRun, startLocalScan } from './start-run.ts';
import { createStorage, type StorageOptions } from './storage.ts';
import { listWaitingRuns } from './waiting-runs.ts';
import { createLocalWriter } from './writer.ts';

/** @throws LockkeeperError STATE_REQUIRED, STATE_IDENTITY unless the selected state is this repository's. */
export const openLocalBackend = async (options: StorageOptions, context: Context): Promise<Backend> =>
  createLocalBackend(await locateState(options, context), context);

/** Runs commands on this machine, as the operating system's user. */
export function createLocalBackend(options: StorageOptions, context: Context): Backend {
  const storage = createStorage(options, context);
  const { cwd } = context;
  // A simulation uses a folder, and so the repository's id in a folder.
  const variables = options.sim
    ? withoutStateVariables(context.environment)
    : withRepositoryId(context.environment, options.stored?.id);
  const environment = { ...variables, ...options.identity };
  const local = { ...context, environment, storage, target: options };
  const project = { cwd, stateDir: options.stateDir };
  return {
    async read(use) {
      const { repository } = await resolveCheckout(cwd, environment);
      return storage.read(async (store) => {
        await noteIfMoved(store, repository.id, context);
        return use({ store, repository });
      });
    },
    async readScope(selector, use) {
      const place = await resolveScope(selector, environment, cwd);
      return storage.read(async (store) => {
        await checkRole(store, place, 'read');
        await noteIfMoved(store, place.repository.id, context);
        const known = await findKnownPlans(store, place, project);
        const plan = selectPlan(known, selector.plan);
        const holder = holderOf(known, plan);
        const isShared =
          holder !== plan.name && (known.stored.find(({ name }) => name === holder)?.paths.length ?? 0) > 1;
        const located = { ...locateScope(place, holder), ...(isShared && { onlyFile: posix.normalize(plan.path) }) };
        return use({ store, repository: place.repository }, located);
      });
    },
    async plansInScope(selector) {
      if (selector.planGiven || selector.plan !== defaultPlanPath || isFile(cwd, defaultPlanPath)) return [];
      const place = await resolveScope(selector, environment, cwd);
      const known = await storage.read((store) => findKnownPlans(store, place, project));
      return hasDefaultPlan(known) ? [] : plansWithState(known);
    },
    async waitingRuns() {
      const { repository } = await resolveCheckout(cwd, environment);
      return storage.read((store) => listWaitingRuns(store, repository.id, (run) => storage.isAttended(store, run)));
    },
    async write(_purpose, use) {
      const checkout = await resolveCheckout(cwd, environment);
      // A job can wait for days, and its checkout shows the default branch as it was when the pipeline began.
      if (inCi(environment)) await fetchMissing({ ...checkout, sha: 'HEAD' }, context.reporter.note, 'refresh');
      return storage.write(checkout.folder, async (sessions) => {
        await assertNotMoved(sessions.current().store.table, checkout.repository.id);
        return use(createLocalWriter(sessions, checkout, { ...context, ...project }));
      });
    },
    run: (request) =>
      request.lineCommand?.verb === 'confirm'
        ? confirmManualStep(request, request.lineCommand.line, local)
        : startLocalRun(request, local),
    async retire() {
      const hint =
        'Local state does not need the remote: destroy or forget each scope in the clone, keeping its remote’s address unchanged.';
      throw usageError('aws retire acts on an installation and needs --installation.', hint);
    },
    scan: (request) => startLocalScan(request, local),
  };
}
