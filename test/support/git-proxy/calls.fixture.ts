/** Calls git in each way that the proxy replaces, and prints the outcomes as JSON. */
import { type ExecFileSyncOptions, execFile, execFileSync } from 'node:child_process';
import { promisify } from 'node:util';

const inShell = (script: string): string[] => ['-c', `alias.x=!${script}`, 'x'];

const calls: readonly (readonly [string[], ExecFileSyncOptions])[] = [
  [['--version'], {}],
  [['--version'], { encoding: 'buffer' }],
  [inShell('echo $SET_LATER'), { encoding: 'utf8' }],
  [inShell('pwd'), { encoding: 'utf8', cwd: '/' }],
  [inShell('echo out; echo err >&2; exit 3'), { encoding: 'utf8' }],
  [['--version'], { env: { PATH: '/nowhere' } }],
];

const describeError = (error: unknown): unknown =>
  error instanceof Error ? { ...error, message: error.message, pid: undefined, error: undefined } : error;

function sync(args: string[], options: ExecFileSyncOptions): unknown {
  try {
    return execFileSync('git', args, { ...options, stdio: 'pipe' });
  } catch (error) {
    return describeError(error);
  }
}

const withCallback = (args: string[], { input, ...options }: ExecFileSyncOptions): Promise<unknown> =>
  new Promise((resolve) => {
    const child = execFile('git', args, options, (error, ...output) => resolve([describeError(error), ...output]));
    child.stdin?.on('error', () => undefined).end(input);
  });

const outcomes: unknown[] = [];
for (const [args, options] of calls) {
  const promised = promisify(execFile)('git', args, options).catch(describeError);
  outcomes.push(sync(args, options), ...(await Promise.all([promised, withCallback(args, options)])));
  Object.assign(process.env, { SET_LATER: 'a later value' });
}
const large = { input: 'more than a pipe holds\n'.repeat(5000), encoding: 'utf8' } as const;
outcomes.push(sync(['stripspace'], large), await withCallback(['stripspace'], large));
outcomes.push(await withCallback(['--version'], { maxBuffer: 3 }));
const parent = Number(execFileSync('sh', ['-c', 'echo $PPID']));
console.log(JSON.stringify({ isProxied: parent !== process.pid, outcomes }));
