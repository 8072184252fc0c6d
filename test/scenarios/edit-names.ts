import { type EditName, edits } from '../../infra/simulator/registry/edits.ts';

/** Names of the simulator's external edits. */
export const editNames = Object.keys(edits) as [EditName, ...EditName[]];
