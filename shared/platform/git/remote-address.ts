/** The address in lower case. Undefined if the remote is a path. */
export const hostedAddress = (remote: string): string | undefined =>
  partsOf(remote).host ? remoteAddress(remote.toLowerCase()) : undefined;

/** Normalizes SSH and HTTPS remotes to `host/path`: lowercase host, no credentials, port or `.git`. A local path stays a path. */
export function remoteAddress(remote: string): string {
  const { host, path } = partsOf(remote);
  const trimmed = path.replace(/\/+$/, '').replace(/\.git$/, '');
  return host ? `${host.toLowerCase()}/${trimmed.replace(/^\/+/, '')}` : trimmed;
}

function partsOf(remote: string): { readonly host: string; readonly path: string } {
  const url = /^[a-z][a-z0-9+.-]*:\/\/(?:[^@/]*@)?([^/:]*)(?::\d+)?\/*(.*)$/i.exec(remote);
  const scp = /^(?:[^@/]*@)?([^/:]+):(?!\/\/)(.*)$/.exec(remote);
  const [, host = '', path = ''] = url ?? scp ?? [undefined, '', remote];
  return { host, path };
}
