import { codeFilesIn } from '../../engine/stacks/files/code-files.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { TarError } from '../../iac/checkout/tar-file.ts';
import { type SourceTree, sourceTree } from '../../iac/checkout/tree.ts';
import { sourcesPrefix } from '../../iac/jobs/stored-object.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { type LineSpec, usesToolJob } from '../../model/run/lines/line-spec.ts';
import type { CommitSource, RunSettings } from '../../model/run/run-settings.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { controllerKinds } from '../kinds/controller-kinds.ts';
import type { PlanContext } from '../kinds/definition/controller-kind.ts';
import { keepSource, storeSource, withSettings } from '../sources/store-source.ts';
import { withUncommittedFiles } from '../sources/uncommitted-files.ts';

interface SourcedLines extends Pick<RunSettings, 'files'> {
  readonly lines: readonly PhaseLine[];
  /** The files of the run's commit, if a line needs them. */
  readonly archive?: Uint8Array | undefined;
}

/**
 * Stores the run's commit if a stack or command needs it, and adds the digests that `when_changed` and rules compare. An apply keeps it
 * longer if a `destroy` command may need it.
 */
export async function withRunSource(
  context: PlanContext,
  lines: readonly PhaseLine[],
  work: 'plan' | 'apply',
  settings: RunSettings = {},
): Promise<Pick<RunSettings, 'sources'> & SourcedLines> {
  const { run } = context;
  let sources: RunSettings['sources'];
  let archive: Uint8Array | undefined;
  let files: RunSettings['files'];
  const prepared = new Map<string, PhaseLine>();
  for (const [commit, own] of Map.groupBy(lines, ({ spec }) => spec.commit ?? run.commit)) {
    const stored = await withSource({ ...context, run: { ...run, commit } }, own, work, settings);
    if (stored.source) sources = { ...run.settings.sources, ...sources, [commit]: stored.source };
    if (commit === run.commit) ({ archive, files } = stored);
    for (const line of stored.lines) prepared.set(line.spec.id, line);
  }
  return {
    ...definedFields({ sources, files }),
    archive,
    lines: lines.map((line) => prepared.get(line.spec.id) ?? line),
  };
}

async function withSource(
  context: PlanContext,
  lines: readonly PhaseLine[],
  work: 'plan' | 'apply',
  settings: RunSettings,
): Promise<SourcedLines & { readonly source?: CommitSource }> {
  const { ports, run } = context;
  const { ruled, protects = run.settings.protects ?? [] } = settings;
  if (!lines.some(({ spec }) => usesToolJob(spec) && spec.deferred === undefined)) return { lines };
  const isKept =
    work === 'apply' &&
    Object.values(controllerKinds).some((kind) => lines.some(({ spec }) => kind.keepsSource(ports, spec)));
  // Whoever works on the fix has edits in their checkout.
  const only = lines.some(({ spec }) => spec.commit ?? spec.rollback) ? 'committed' : undefined;
  const users = lines.map(({ spec }) => spec).filter(usesToolJob);
  const settled = withSettings(run, settings);
  const { source, archive, working, ...files } = await (isKept
    ? keepSource(ports, settled, users, only)
    : storeSource(ports, settled, run.commit, users, sourcesPrefix, only));
  const archivesOf = (spec: LineSpec): Uint8Array[] => (working && usesToolJob(spec) ? [working] : []);
  const checked =
    protects.length > 0 ? await withUncommittedFiles(ports, withSettings(run, files), lines, archivesOf) : lines;
  const watched = archive ? withWatchedFiles(context, checked, archive) : checked;
  const codeOf = archive && ruled && codeFilesIn(ports, run, archive).digestOf;
  return {
    archive,
    source,
    ...files,
    lines: codeOf ? watched.map((line) => ({ ...line, spec: { ...line.spec, ...codeOf(line.spec) } })) : watched,
  };
}

/** Opens the archive at most once. */
function withWatchedFiles(context: PlanContext, lines: readonly PhaseLine[], archive: Uint8Array): PhaseLine[] {
  let tree: SourceTree | undefined;
  const open = (): SourceTree => (tree ??= sourceTree(openCheckout(archive)));
  const watchers = Object.values(controllerKinds).map((kind) => kind.watchFiles(context, open));
  return lines.map((line) => {
    try {
      return { ...line, spec: watchers.reduce((spec, watch) => watch(spec), line.spec) };
    } catch (error) {
      // The line is not skipped, so its job reports the invalid archive or parameter.
      if (error instanceof TarError || error instanceof LockkeeperError) return line;
      throw error;
    }
  });
}
