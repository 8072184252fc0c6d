import { createHash } from 'node:crypto';
import { z } from 'zod';
import { type Checkout, mergeCheckouts, nameGap, onlyGap } from '../../../iac/checkout/checkout.ts';
import { sourceTooLarge } from '../../../iac/checkout/source-size.ts';
import { maxEntries, type TarFile } from '../../../iac/checkout/tar-file.ts';
import { allTools } from '../../../iac/stack-tools.ts';
import { type Attributes, attributesIn, checkedOut, isAttributesFile, isConverted } from '../../checkout/attributes.ts';
import type { RepositoryApi } from '../client/api.ts';

/** Remaining limits for fetching a checkout, shared by a repository and its submodules. */
export interface Budget {
  bytes: number;
  files: number;
  /** Each blob is one request of the App's hourly rate limit. */
  blobs: number;
  readonly hasTime: () => boolean;
}

/** A blob must fit the response size limit after base64 encoding. */
const maxBlobBytes = 10 * 1024 * 1024;
/** Blobs fetched outside the folders of stacks and modules: `export-ignore` often covers thousands of tests. */
const maxUnrelated = 50;
const concurrency = 8;

/** Compares a tarball with the commit's tree, and fetches what `export-ignore` left out or `export-subst` rewrote. */
export async function restoreFiles(
  api: RepositoryApi,
  blobs: readonly TreeEntry[],
  archived: readonly TarFile[],
  budget: Budget,
): Promise<Checkout> {
  const byPath = new Map(archived.map((file) => [file.path, file]));
  const rules: TarFile[] = [];
  for (const { path, sha } of blobs.filter(isAttributesFile))
    rules.push(byPath.get(path) ?? { path, body: await blobOf(api, sha) });
  const attributesOf = attributesIn(rules);
  const parts: Checkout[] = [];
  const missing: TreeEntry[] = [];
  for (const entry of blobs) {
    const part = fromArchive(entry, byPath.get(entry.path), attributesOf(entry.path));
    if (part === undefined) missing.push(entry);
    else parts.push(part);
  }
  const { wanted, skipped } = byPriority(missing, blobs);
  const fetch = (entry: TreeEntry) => fromBlob(api, entry, attributesOf(entry.path), budget);
  while (wanted.length > 0) parts.push(...(await Promise.all(wanted.splice(0, concurrency).map(fetch))));
  return mergeCheckouts([...parts, ...skipped.map(notExported)]);
}

/** Undefined if the blob is needed. `git archive` applies `eol`, `ident` and encodings as a checkout does. */
function fromArchive(
  { path, sha, mode }: TreeEntry,
  file: TarFile | undefined,
  attributes: Attributes,
): Checkout | undefined {
  if (path.includes('\uFFFD')) return onlyGap(nameGap(path));
  const { filter } = attributes;
  if (mode !== '120000' && typeof filter === 'string' && filter !== 'lfs')
    return onlyGap({
      path,
      reason: `a file of the git filter ${filter}, which GitHub does not run. Commit it without the filter, or pass its values as secrets.`,
    });
  if (file === undefined) return undefined;
  const intact =
    file.link !== undefined || (isConverted(attributes) && !attributes['export-subst']) || blobId(file.body) === sha;
  return intact ? { files: [file], gaps: [] } : undefined;
}

/** Git's id of a file with this content. */
export const blobId = (body: Uint8Array): string =>
  createHash('sha1').update(`blob ${body.length}\0`).update(body).digest('hex');

/** Configuration and links first, then the other files in their folders, then a few of the rest. */
function byPriority(
  missing: readonly TreeEntry[],
  all: readonly TreeEntry[],
): { wanted: TreeEntry[]; skipped: TreeEntry[] } {
  const isConfiguration = ({ path }: TreeEntry): boolean =>
    allTools().some(({ source }) => source.configuration?.test(path));
  const folders = [...new Set(all.filter(isConfiguration).map(({ path }) => path.replace(/[^/]+$/, '')))];
  const groups = Object.groupBy(missing, (entry) => {
    if (isConfiguration(entry) || entry.mode === '120000' || /^\.gitmodules$|-version$/.test(entry.path))
      return 'first';
    return folders.some((folder) => entry.path.startsWith(folder)) ? 'near' : 'far';
  });
  const { first = [], near = [], far = [] } = groups;
  return { wanted: [...first, ...near, ...far.slice(0, maxUnrelated)], skipped: far.slice(maxUnrelated) };
}

async function fromBlob(
  api: RepositoryApi,
  entry: TreeEntry,
  attributes: Attributes,
  budget: Budget,
): Promise<Checkout> {
  const { path, sha, mode, size } = entry;
  if (budget.blobs <= 0 || budget.files <= 0 || size > Math.min(maxBlobBytes, budget.bytes) || !budget.hasTime())
    return notExported(entry);
  budget.blobs -= 1;
  budget.files -= 1;
  budget.bytes -= size;
  const blob = await blobOf(api, sha);
  if (mode === '120000')
    return { files: [{ path, body: new Uint8Array(), link: new TextDecoder().decode(blob) }], gaps: [] };
  const body = checkedOut(blob, sha, attributes);
  return body === undefined ? notExported(entry) : { files: [{ path, body, executable: mode === '100755' }], gaps: [] };
}

const notExported = ({ path, mode }: TreeEntry): Checkout =>
  onlyGap({
    path,
    folder: mode === '120000',
    reason:
      "missing or rewritten in GitHub's archive. Remove its `export-ignore` or `export-subst` from .gitattributes.",
  });

/** https://docs.github.com/en/rest/git/trees#get-a-tree */
const entry = z.object({
  path: z.string(),
  mode: z.string(),
  type: z.enum(['blob', 'tree', 'commit']),
  sha: z.string(),
  size: z.number().default(0),
});
const treeResponse = z.object({ tree: z.array(entry), truncated: z.boolean() });

export type TreeEntry = z.infer<typeof entry>;

/** Every file, link and submodule of a commit or tree. A listing that GitHub truncates is read folder by folder. */
export async function treeOf(api: RepositoryApi, sha: string): Promise<TreeEntry[]> {
  const route = 'GET /git/trees/{sha}';
  const whole = await api.request(route, { sha, recursive: 1 }, treeResponse);
  if (!whole.truncated) return whole.tree.filter(({ type }) => type !== 'tree');
  const top = await api.request(route, { sha }, treeResponse);
  if (top.truncated) throw sourceTooLarge();
  const found = top.tree.filter(({ type }) => type !== 'tree');
  for (const folder of top.tree.filter(({ type }) => type === 'tree')) {
    for (const below of await treeOf(api, folder.sha)) found.push({ ...below, path: `${folder.path}/${below.path}` });
    if (found.length > 2 * maxEntries) throw sourceTooLarge();
  }
  return found;
}

/** https://docs.github.com/en/rest/git/blobs#get-a-blob */
async function blobOf(api: RepositoryApi, sha: string): Promise<Uint8Array> {
  const { content } = await api.request(
    'GET /git/blobs/{sha}',
    { sha },
    z.object({ content: z.string(), encoding: z.literal('base64') }),
  );
  return Buffer.from(content, 'base64');
}
