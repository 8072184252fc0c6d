import type { ProviderBlock, ReleaseContext } from 'lockkeeper/adapter';
import { context, type TrialWorld } from '../contract/op-contract.ts';
import type { MemoryApi } from './api.ts';

/** Adapts an in-memory provider for the contract suite. */
export function memoryWorld(
  api: MemoryApi,
  provider: ProviderBlock,
  release: Partial<ReleaseContext> = {},
): TrialWorld {
  return {
    call: { http: api, provider, context: { ...context, ...release }, now: () => 1_767_225_600_000 },
    writes: () => api.asked.filter((request) => !request.startsWith('GET ')).length,
    asked: () => api.asked,
    loseNextAnswer: () => {
      api.fault = 'lost';
    },
    answerNonsense: () => {
      api.fault = 'nonsense';
    },
    settle: () => {},
    stop: async () => {},
  };
}
