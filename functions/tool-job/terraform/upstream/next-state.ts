import type { Backend } from '../../../../shared/iac/terraform/configuration/backend.ts';
import { outputsAroundPlan } from '../../../../shared/iac/terraform/plan/next-outputs.ts';
import { stateAddresses } from '../../../../shared/iac/terraform/state/state-addresses.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { Json } from '../../../../shared/json/json-value.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import type { NextState } from '../../../../shared/model/iac/upstream.ts';
import type { StackContext } from '../../stack/driver.ts';
import { workspaceOf } from '../prepare/workspace.ts';

/** Describes the state that a plan would leave, for the plans of the stacks that read it. */
export function nextState(
  job: StackContext,
  backend: Backend,
  { changes, state }: StackPlan,
  document: Json,
): NextState {
  const { environment, backendConfig = [] } = job.work;
  const { before, after } = outputsAroundPlan(document);
  const workspace = workspaceOf(job);
  return {
    addresses: stateAddresses(backend, workspace, environment),
    outputs: after,
    changesOutputs: state === undefined || changes.some(({ type }) => type === 'output'),
    changesResources: changes.some(({ type, actions }) => type !== 'output' && actions.join() !== 'read'),
    ...(state && { before }),
    ...(backendConfig.length > 0 && { hasLineBackend: true }),
    ...definedFields({ workspace }),
  };
}
