/** Test tools for adapter authors, published as `lockkeeper/adapter/contract`: the Vitest contract suite and an in-memory provider. */

export { describeOpContract, type OpTrial, type TrialWorld } from './contract/op-contract.ts';
export { type MemoryApi, memoryApi } from './memory/api.ts';
export { memoryWorld } from './memory/world.ts';
