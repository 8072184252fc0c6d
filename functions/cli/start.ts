/** Entry point of the CLI bundle. V8's compile cache applies only to modules that are loaded after it is enabled. */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { resolveChunksIn } from './resolve-chunks.ts';

// Under an older Node.js this is the launcher's child. Killing the launcher must stop the command, as it does without a child.
if (process.env['LOCKKEEPER_LAUNCHER'] !== undefined) {
  delete process.env['LOCKKEEPER_LAUNCHER'];
  const die = (): void => void process.kill(process.pid, 'SIGKILL');
  if (process.connected === false) die();
  process.once('disconnect', die);
  process.channel?.unref();
}

// Beside the bundle, so that only users who could change the code can change its cache. A read-only installation runs without it.
enableCompileCache(join(import.meta.dirname, '..', 'compile-cache'));
resolveChunksIn(new URL('.', import.meta.url).href);
await import('./main.ts');
