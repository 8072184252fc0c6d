import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { type LedgerLine, writtenEnvironments } from '../ledger/entry.ts';
import type { Run } from './run.ts';

export const runAddress = (run: Pick<Run, 'repository' | 'plan' | 'environment' | 'scope'>): ScopeAddress => ({
  repository: run.repository.id,
  plan: run.plan.name,
  environment: run.environment,
  scope: run.scope,
});

// mutation-point: run.scope
export const runScope = (run: Pick<Run, 'repository' | 'plan' | 'environment' | 'scope'>): string =>
  scopeKey(runAddress(run));

/** The run's environment, plus every environment that the line writes to or wrote to earlier. */
export const environmentsOf = (run: Pick<Run, 'environment'>, line: Pick<LedgerLine, 'writes' | 'wrote'>): string[] => [
  run.environment,
  ...writtenEnvironments(line),
];
