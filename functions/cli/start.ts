/** Entry point of the CLI bundle. V8's compile cache applies only to modules that are loaded after it is enabled. */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';

// Beside the bundle, so that only users who could change the code can change its cache. A read-only installation runs without it.
enableCompileCache(join(import.meta.dirname, '..', 'compile-cache'));
await import('./main.ts');
