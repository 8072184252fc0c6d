/** `drift reconcile` and `drift accept` name one line and apply the whole plan. They must not repair another stack on the way. */

import type { ToolFailure, ToolWork } from '../../model/iac/tool-work.ts';
import type { JobOutcome, StackPart } from '../../model/run/lines/line-result.ts';
import { notRevertedNote } from '../../model/run/report.ts';
import { reconciles } from '../../model/run/run.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { missingOutputs, storeStackOutputs } from './job/outputs.ts';
import { listAddresses } from './job/problem.ts';
import { stackNames } from './job/result.ts';
import type { StackApplyContext } from './state/record.ts';

/** An approved line applies what its approvers saw, and drift already blocks a line in a cluster. */
export function keepsDriftOf({ run, line, resolved }: StackApplyContext): Pick<ToolWork, 'keepsDrift'> {
  const { reconcile, accept } = run.request.options;
  const namesLines = Array.isArray(reconcile) || accept !== undefined;
  const keeps = namesLines && !reconciles(run, line.spec.id) && !line.spec.approved && !resolved.stack.cluster;
  return keeps ? { keepsDrift: true } : {};
}

/** The result of a stack whose plan would only have reverted drift. */
export function keptDriftResult(
  { ports, line, op, resolved }: StackApplyContext,
  { planned }: ToolFailure,
  toolResult: StackPart,
): JobOutcome {
  const stored = storeStackOutputs(ports, op, line.spec, planned?.outputs ?? {});
  const problem = missingOutputs(stored);
  const addresses = listAddresses(
    (planned?.changes ?? []).flatMap(({ address, putsBack }) => (putsBack ? address : [])),
  );
  return {
    result: {
      ...emptyResult,
      ...stored.result,
      ...(problem ? { status: 'failed', problem } : { status: 'unchanged' }),
      notes: { [notRevertedNote]: `${addresses}, because the command does not repair this line` },
      names: stackNames(resolved, false, true),
      ...toolResult,
    },
    secret: stored.secret,
  };
}
