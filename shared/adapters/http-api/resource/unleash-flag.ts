/** Unleash turns a flag off when its last active strategy is disabled. Enabling the strategy again leaves the flag off. */
import type { Problem } from '../../../errors/error.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { getWithHeader } from '../conditional.ts';
import { isWithin, valueAt } from '../pointer.ts';
import { differingFields } from './changes.ts';
import type { LiveObject } from './locate.ts';
import type { ResourceRecall } from './recall.ts';
import type { ResourceSpec } from './spec.ts';

const environmentPath = /^.*\/projects\/[^/]+\/features\/([^/]+)\/environments\/([^/]+)(?=\/strategies\/|$)/;

const environmentOf = ({ read, find }: ResourceRecall): readonly string[] =>
  environmentPath.exec(read ?? find?.path ?? '') ?? [];

/** Says so if the object is an active strategy whose flag is off. */
export async function whyStrategyIsOff(
  recall: ResourceRecall,
  { item }: LiveObject,
  call: OpCall,
): Promise<string | undefined> {
  const [path, flag, environment] = environmentOf(recall);
  if (path === undefined || valueAt(item, 'disabled') === true) return undefined;
  const { body } = await getWithHeader(call, { path }, 'etag');
  return valueAt(body, 'enabled') === false ? `flag ${flag} is off in ${environment}` : undefined;
}

/** Sends a request only if the coming update changes a strategy's `disabled`. */
export async function flagWarnings(spec: ResourceSpec, { item, id }: LiveObject, call: OpCall): Promise<Problem[]> {
  const [path, flag, environment] = environmentOf(spec.recall);
  const isDisabled = valueAt(item, 'disabled') === true;
  const fields = spec.fields.filter(({ field }) => isWithin(field, 'disabled'));
  if (path === undefined || differingFields({ ...spec, fields }, { disabled: isDisabled }).length === 0) return [];
  const { body } = await getWithHeader(call, { path }, 'etag');
  const [enabled, strategies] = [valueAt(body, 'enabled'), valueAt(body, 'strategies')];
  if (!Array.isArray(strategies)) return [];
  if (isDisabled) {
    const message = `Unleash flag ${flag} is off in ${environment}, and enabling a strategy does not turn it on.`;
    return enabled === false ? [{ code: 'RESOURCE_NOT_READY', message, hint: 'Turn the flag on in Unleash.' }] : [];
  }
  const isLast = strategies.every((one) => valueAt(one, 'id') === id || valueAt(one, 'disabled') === true);
  const message = `Unleash turns flag ${flag} off in ${environment} when its last active strategy is disabled. A revert or restore leaves it off.`;
  const hint =
    'Once the strategy is enabled again, turn the flag on in Unleash. To pause a strategy and keep the flag on, set its rollout to 0 instead.';
  return enabled === true && isLast ? [{ code: 'FIELD_NOT_KEPT', message, hint }] : [];
}
