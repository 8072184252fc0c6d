/** `npm run areas -- [BASE]` prints the night's areas that the working tree has touched since it left BASE, by default origin/main. */
import { spawnSync } from 'node:child_process';
import { touchedAreas } from './touched.ts';

const [base = 'origin/main', ...extra] = process.argv.slice(2);

function fail(reason: string): never {
  console.error(
    `${reason}\nUsage: npm run areas -- [BASE], where BASE is a branch or commit. The default is origin/main.`,
  );
  process.exit(2);
}

function pathsFrom(...args: string[]): string[] {
  const { status, stdout, stderr, error } = spawnSync('git', args, { encoding: 'utf8', maxBuffer: 2 ** 26 });
  if (status !== 0) fail(`Cannot compare with ${base}: ${error?.message ?? stderr.trim()}`);
  return stdout.split('\0').filter(Boolean);
}

if (extra.length > 0 || base.startsWith('-')) fail('Pass one branch or commit at most.');
const changed = pathsFrom('diff', '--name-only', '--no-renames', '-z', '--merge-base', base, '--');
const untracked = pathsFrom('ls-files', '--others', '--exclude-standard', '-z');
const touched = touchedAreas([...changed, ...untracked]);
if (touched.length === 0) console.error(`The changes since ${base} touch no area of the night.`);
else console.log(touched.join('\n'));
