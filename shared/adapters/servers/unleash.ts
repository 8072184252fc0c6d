import { z } from 'zod';
import { valueAt } from '../../json/pointer.ts';
import { get } from '../http/requests.ts';
import type { ServerProfile } from './profile.ts';

const environmentPath = /^.*\/projects\/[^/]+\/features\/([^/]+)\/environments\/([^/]+)(?=\/strategies\/|$)/;

const isDisabled = (strategy: unknown): boolean => valueAt(strategy, 'disabled') === true;

/** Unleash turns a flag off when its last active strategy is disabled. Enabling the strategy again leaves the flag off. */
export const unleash: ServerProfile = {
  async whyNotRestored(strategy, call) {
    const [path, flag, environment] = environmentPath.exec(strategy.path) ?? [];
    if (path === undefined || isDisabled(strategy.item)) return undefined;
    const state = await get(call, path, z.unknown());
    return valueAt(state, 'enabled') === false ? `flag ${flag} is off in ${environment}` : undefined;
  },

  async planWarning(strategy, call) {
    const [path, flag, environment] = environmentPath.exec(strategy.path) ?? [];
    if (path === undefined || !strategy.changes('disabled', isDisabled(strategy.item))) return undefined;
    const state = await get(call, path, z.unknown());
    const [enabled, strategies] = [valueAt(state, 'enabled'), valueAt(state, 'strategies')];
    if (!Array.isArray(strategies)) return undefined;
    if (isDisabled(strategy.item)) {
      const message = `Unleash flag ${flag} is off in ${environment}, and enabling a strategy does not turn it on.`;
      return enabled === false
        ? { code: 'RESOURCE_NOT_READY', message, hint: 'Turn the flag on in Unleash.' }
        : undefined;
    }
    const isLast = strategies.every((other) => valueAt(other, 'id') === strategy.id || isDisabled(other));
    const message = `Unleash turns flag ${flag} off in ${environment} when its last active strategy is disabled. A revert or restore leaves it off.`;
    const hint =
      'Once the strategy is enabled again, turn the flag on in Unleash. To pause a strategy and keep the flag on, set its rollout to 0 instead.';
    return enabled === true && isLast ? { code: 'FIELD_NOT_KEPT', message, hint } : undefined;
  },
};
