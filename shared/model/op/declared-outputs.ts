import type { Params } from '../config/plan.ts';
import type { Op, OutputSpec } from './op.ts';

/** The op's fixed outputs plus those declared by the line's parameters. */
export const declaredOutputs = (
  op: Pick<Op, 'outputs' | 'outputsFor'>,
  params: Params,
): Readonly<Record<string, OutputSpec>> =>
  op.outputsFor === undefined ? op.outputs : { ...op.outputs, ...op.outputsFor(params) };
