import { isDenied } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { sourcesPrefix, storeEncryptedObject, teardownPrefix } from '../../iac/jobs/stored-object.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import type { CommitSource, RunSettings } from '../../model/run/run-settings.ts';
import type { Ports } from '../../runtime/ports.ts';
import { failsItsLines } from './unavailable-files.ts';
import { linesWithUncommitted, triesCommitFirst } from './uncommitted-files.ts';

/** Stores encrypted archives of commits, so that tool jobs need no access to the repository. */

/** A permissions boundary may deny the prefix. A `destroy` command then gets its files from the commit. */
export async function keepSource(
  ports: Ports,
  run: Run,
  lines: readonly LineSpec[],
  only?: 'committed',
): Promise<StoredSource> {
  const kept = await storeSource(ports, run, run.commit, lines, teardownPrefix, only);
  if (!('problem' in kept.source && isDenied(kept.source.problem))) return kept;
  ports.log.warn('access to teardown/ is denied, so a destroy command will need its commit', { run: run.id });
  return storeSource(ports, run, run.commit, lines, sourcesPrefix, only);
}

interface StoredSource extends Pick<RunSettings, 'files'> {
  readonly source: CommitSource;
  readonly archive?: Uint8Array;
  /** The same, unless the run leaves uncommitted files out: this one has them. */
  readonly working?: Uint8Array;
}

/**
 * A missing or oversized commit fails only the lines that need it. Other errors of the code host are thrown.
 * @param lines those that may run on it.
 */
export async function storeSource(
  ports: Ports,
  run: Run,
  commit: string,
  lines: readonly LineSpec[],
  prefix: string = sourcesPrefix,
  only?: 'committed',
): Promise<StoredSource> {
  try {
    const working = await ports.codeHost.archive(run.repository, commit, only, run.request.options.worktree);
    const users = (): string[] => linesWithUncommitted(ports, lines, working);
    const isAlone = run.settings.files === 'committed' || (await triesCommitFirst(ports, run, users));
    const archive = isAlone ? await ports.codeHost.archive(run.repository, commit, 'committed') : working;
    const source = await storeEncryptedObject(ports, `${prefix}${run.id}/`, ports.ids.fresh(), archive);
    return { source, archive, working, ...(isAlone && { files: 'committed' }) };
  } catch (error) {
    if (!(error instanceof LockkeeperError) || !failsItsLines(error.problem)) throw error;
    return { source: { problem: error.problem } };
  }
}

export const withSettings = (run: Run, settings: RunSettings): Run => changedRun(run, { settings });
