import { join } from 'node:path';
import { git, gitBytes } from './repository.ts';

/**
 * GitHub's tarball, tree and blob routes as a `fetch` that opens no connection. Real git answers them, from `<folder>/<owner>/<name>`.
 *
 * @param maxEntries where a recursive listing is truncated.
 */
export function githubOver(folder: string, maxEntries = 100_000): typeof fetch {
  function answer({ pathname, searchParams }: URL): Response {
    const [, name = '', route, sha = ''] = /^\/repos\/([^/]+\/[^/]+)\/(.+)\/(\w+)$/.exec(pathname) ?? [];
    const repository = join(folder, name);
    if (route === 'tarball')
      return new Response(null, {
        status: 302,
        headers: { location: `https://codeload.github.test/repos/${name}/download/${sha}` },
      });
    if (route === 'download')
      return new Response(new Uint8Array(gitBytes(repository, 'archive', '--format=tar.gz', '--prefix=top/', sha)));
    if (route === 'git/blobs')
      return Response.json({
        encoding: 'base64',
        content: gitBytes(repository, 'cat-file', 'blob', sha).toString('base64').replace(/.{60}/g, '$&\n'),
      });
    const recursive = searchParams.has('recursive');
    const listing = git(repository, 'ls-tree', recursive ? '-lzrt' : '-lz', sha).matchAll(
      /(\d+) (\w+) (\w+) +(\S+)\t([^\0]+)/g,
    );
    const tree = [...listing].map(([, mode, type, id, size, path]) => ({
      path,
      mode,
      type,
      sha: id,
      ...(type === 'blob' ? { size: Number(size) } : {}),
    }));
    const truncated = recursive && tree.length > maxEntries;
    return Response.json({ tree: truncated ? tree.slice(0, maxEntries) : tree, truncated });
  }
  return async (url) => {
    try {
      return answer(new URL(String(url)));
    } catch {
      return Response.json({ message: 'Not Found' }, { status: 404 });
    }
  };
}
