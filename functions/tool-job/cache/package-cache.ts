import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { digestFiles, packageFiles, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { allTools, findTool } from '../../../shared/iac/stack-tools.ts';
import type { JobWork } from '../../../shared/model/iac/tool-work.ts';
import type { DownloadCache } from './download-cache.ts';

/** Download folders under `HOME`. None holds credentials or settings, and the install command still runs. */
const downloadFolders = [
  ...allTools().flatMap(({ source }) => source.downloads ?? []),
  '.npm/_cacache',
  '.cache/yarn',
  '.yarn/berry/cache',
  '.local/share/pnpm/store',
  '.cache/pip',
  '.cache/pypoetry/artifacts',
  'go/pkg/mod/cache/download',
  '.nuget/packages',
  '.m2/repository',
];

/** Restores plugins and packages before `install`, and saves the missing ones after it. Projects with the same package files share an entry. */
export async function withCachedPackages(
  { cache, work, home }: { readonly cache?: DownloadCache | undefined; readonly work: JobWork; readonly home: string },
  tree: SourceTree,
  install: () => Promise<void>,
): Promise<void> {
  const manifests = packageFiles(tree, work.root.path);
  const takesAny = findTool(work.tool)?.source.takesAnyDownload?.(tree, work.root.path);
  if (!cache || manifests.length === 0 || takesAny) return install();
  const id = digestFiles(tree, manifests);
  const entries = downloadFolders
    .map((folder) => ({ label: `~/${folder}`, id, folder: join(home, folder) }))
    // A stack's `setup` may have filled it already.
    .filter(({ folder }) => !existsSync(folder));
  const restored = await Promise.all(entries.map((entry) => cache.restore(entry)));
  await install();
  await Promise.all(entries.filter((_, index) => restored[index] === undefined).map((entry) => cache.save(entry)));
}
