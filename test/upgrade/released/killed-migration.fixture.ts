/** Migrates a folder, and kills itself before its nth file operation or transaction. Arguments: folder, n. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { migrate } from '../../../functions/cli/backends/local/migration/migrate.ts';

const [folder = '', step] = process.argv.slice(2);
let left = Number(step);

const counted = <F extends (...args: never[]) => unknown>(original: F): F =>
  new Proxy(original, {
    apply(target, self, args) {
      if (--left === 0) process.kill(process.pid, 'SIGKILL');
      return Reflect.apply(target, self, args);
    },
  });

for (const name of ['writeFileSync', 'renameSync', 'mkdirSync'] as const)
  Object.assign(fs, { [name]: counted(fs[name]) });
globalThis.setImmediate = counted(setImmediate);
syncBuiltinESMExports();
await migrate(folder, () => undefined);
