import { z } from 'zod';
import { sourceTooLarge } from '../../../iac/checkout/source-size.ts';
import { maxEntries } from '../../../iac/checkout/tar-file.ts';
import type { RepositoryApi } from '../client/api.ts';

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
export async function blobOf(api: RepositoryApi, sha: string): Promise<Uint8Array> {
  const { content } = await api.request(
    'GET /git/blobs/{sha}',
    { sha },
    z.object({ content: z.string(), encoding: z.literal('base64') }),
  );
  return Buffer.from(content, 'base64');
}
