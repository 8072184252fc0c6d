import { demo } from '../../../infra/simulator/seed.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import type { Table } from '../../../shared/ports/table.ts';

/** Filters for {@link readRuns}. Defaults to all runs of the demo repository. */
export interface RunsOf {
  readonly list?: 'run' | 'scan';
  readonly repository?: number;
  readonly commit?: string;
  readonly scope?: string;
}

/** Returns matching runs, newest first. Filters on the index before the consistent reads, because tests poll this often. */
export async function readRuns(table: Table, of: RunsOf = {}): Promise<Run[]> {
  const { list = 'run', repository = demo.repositoryId, commit, scope } = of;
  const partition = String(repository);
  const listed = await table.list({ index: 'repo', partition, prefix: `${list}#`, newestFirst: true });
  const wanted = listed.filter(
    (item) => (commit === undefined || item['commit'] === commit) && (scope === undefined || item['scope'] === scope),
  );
  const items = await Promise.all(wanted.map(({ pk, sk }) => table.get({ pk, sk })));
  return items.filter((item) => item !== undefined).map(decodeRun);
}
