/** Preloaded into npm, which has no setting for Sigstore's addresses. Points each of them at SIGSTORE_URL. */
import { registerHooks } from 'node:module';

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.includes('/@sigstore/')) return loaded;
    const source = String(loaded.source).replaceAll(/https:\/\/[\w-]+\.sigstore\.dev/g, process.env.SIGSTORE_URL);
    return { ...loaded, source };
  },
});
