import { definedFields } from '../../json/defined-fields.ts';
import type { ScanOptions } from '../../model/scan/scan-options.ts';
import { mainScope } from '../../plan/scope.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { createRun, type NewRun } from '../runs/create-run.ts';

/** A scan of one plan and environment. Without a scope it is of the default branch, and `commit` is that branch's tip. */
export interface NewScan
  extends Pick<NewRun, 'repository' | 'plan' | 'environment' | 'commit'>,
    Partial<Pick<NewRun, 'scope' | 'branch' | 'pullRequest'>> {
  readonly scan: ScanOptions;
  readonly options?: Omit<NewRun['options'], 'busy'>;
}

/** Creates a `drift` run. Its id is derived from the trigger, so duplicates create one run. It takes no lease and never waits. */
export function startScan(
  ports: Pick<BasePorts, 'table' | 'ids' | 'queues' | 'clock'>,
  {
    repository,
    plan,
    environment,
    commit,
    scope = mainScope,
    branch = repository.defaultBranch,
    pullRequest,
    scan,
    options,
  }: NewScan,
): Promise<string> {
  return createRun(ports, JSON.stringify(['scan', repository.id, scan.by, scan.slot]), {
    purpose: { name: 'scan', scan },
    ...{ repository, plan, environment, scope, commit, branch },
    options: { ...options, busy: 'fail' },
    ...definedFields({ pullRequest, triggeredBy: scan.person }),
  });
}
