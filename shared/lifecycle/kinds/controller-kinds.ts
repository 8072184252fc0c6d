import type { Policy } from '../../model/config/policy.ts';
import { classify, type LineKindName } from '../../model/op/line-kind.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { commandController } from './command/controller.ts';
import { type ControllerKind, withoutPreparation } from './definition/controller-kind.ts';
import { stackController } from './stack/controller.ts';

const actionController: ControllerKind = {
  ...withoutPreparation,
  refuseRecreate: ({ line }) => ({
    code: 'USAGE',
    message: `Line ${line} is an action and cannot be recreated.`,
    hint: 'To send its request again, change its `trigger`.',
  }),
};

/** In the order in which they prepare a run's lines. */
export const controllerKinds: Readonly<Record<LineKindName, ControllerKind>> = {
  stack: stackController,
  command: commandController,
  resource: withoutPreparation,
  action: actionController,
  manual: withoutPreparation,
};

/** Gives the lines to each kind in turn. */
export async function throughKinds(
  lines: readonly PhaseLine[],
  step: (kind: ControllerKind, lines: readonly PhaseLine[]) => Promise<readonly PhaseLine[]>,
): Promise<readonly PhaseLine[]> {
  let prepared = lines;
  for (const kind of Object.values(controllerKinds)) prepared = await step(kind, prepared);
  return prepared;
}

/** Addresses of the secrets that the policy gives to the jobs of these lines. */
export function policySecretsFor(
  { registry }: Pick<Ports, 'registry'>,
  policy: Policy,
  run: Pick<Run, 'environment' | 'request'>,
  lines: readonly Pick<LineSpec, 'adapter' | 'op'>[],
): string[] {
  const kinds = new Set(lines.map(({ adapter, op }) => classify(registry.find(adapter, op) ?? {}).kind));
  return [...kinds].flatMap((kind) => controllerKinds[kind].policySecrets(policy, run));
}
