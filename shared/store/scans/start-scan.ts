import type { ScanOptions } from '../../model/scan/scan-options.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { createRun } from '../runs/create-run.ts';

/** A scan of one plan and environment in the default branch's scope. */
export interface NewScan {
  readonly repository: Repository;
  readonly plan: { readonly name: string; readonly path: string };
  readonly environment: string;
  /** The tip of the default branch. */
  readonly commit: string;
  readonly scan: ScanOptions;
}

/** Creates a `drift` run in the `main` scope. Its id is derived from the trigger, so duplicates create one run. It takes no lease and never waits. */
export function startScan(
  ports: Pick<BasePorts, 'table' | 'ids' | 'queues' | 'clock'>,
  { repository, plan, environment, commit, scan }: NewScan,
): Promise<string> {
  return createRun(ports, JSON.stringify(['scan', repository.id, scan.by, scan.slot]), {
    purpose: { name: 'scan', scan },
    repository,
    plan,
    environment,
    scope: mainScope,
    commit,
    branch: repository.defaultBranch,
    options: { busy: 'fail' },
    ...(scan.person === undefined ? {} : { triggeredBy: scan.person }),
  });
}
