/**
 * Importing this makes small helper processes start git for this one. On Linux, Node.js starts a program by forking,
 * and forking a test process costs several times more than a short git command.
 */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { Writable } from 'node:stream';
import { promisify } from 'node:util';
import { callAsync, callSync } from './client.ts';
import { type Call, errorOf, type Options } from './protocol.ts';

type Callback = (error: Error | null, stdout: unknown, stderr: unknown) => void;

const { execFile, execFileSync } = childProcess;
const portableOptions = new Set(['cwd', 'env', 'encoding', 'input', 'maxBuffer', 'stdio', 'timeout']);

/** Builds the request for a helper. Returns undefined if the program is not listed or an option cannot be sent, such as `signal`. */
function callOf(
  [program, args, given = {}]: readonly unknown[],
  programs: readonly string[] = ['git'],
): Call | undefined {
  if (typeof program !== 'string' || !programs.includes(program)) return undefined;
  if (!Array.isArray(args) || typeof given !== 'object') return undefined;
  const options = given as Options;
  const isPortable =
    Object.keys(options).every((name) => portableOptions.has(name)) &&
    !(options.cwd instanceof URL) &&
    [options.stdio ?? []].flat().every((stream) => stream === 'pipe' || stream === 'ignore');
  if (!isPortable) return undefined;
  return {
    program,
    args,
    options: { ...options, cwd: resolve(String(options.cwd ?? '')), env: { ...(options.env ?? process.env) } },
  };
}

/** Of the child, only `stdin` exists, and it must be written in the same tick. */
function proxyExecFile(...args: unknown[]): unknown {
  const call = callOf(args);
  if (!call) return Reflect.apply(execFile, undefined, args);
  const input: Buffer[] = [];
  process.nextTick(async () => {
    const answer = await callAsync({ ...call, options: { ...call.options, input: Buffer.concat(input) } });
    (args[3] as Callback | undefined)?.(errorOf(answer), answer.stdout, answer.stderr);
  });
  const stdin = new Writable({
    write(chunk: Buffer, _encoding, done): void {
      input.push(chunk);
      done();
    },
  });
  return { stdin };
}

function proxyPromisified(...args: unknown[]): unknown {
  const call = callOf(args);
  if (!call) return Reflect.apply(promisify(execFile), undefined, args);
  return callAsync(call).then((answer) => {
    const error = errorOf(answer);
    const output = { stdout: answer.stdout, stderr: answer.stderr };
    if (error) throw Object.assign(error, output);
    return output;
  });
}

function proxyExecFileSync(...args: unknown[]): unknown {
  // Includes `sh`, because some tests run several git commands in one shell script.
  const call = callOf(args, ['git', 'sh']);
  if (!call) return Reflect.apply(execFileSync, undefined, args);
  const answer = callSync(call);
  const error = errorOf(answer);
  if (error) throw error;
  return answer.stdout;
}

if (process.platform === 'linux') {
  Object.assign(childProcess, {
    execFile: Object.assign(proxyExecFile, { [promisify.custom]: proxyPromisified }),
    execFileSync: proxyExecFileSync,
  });
  syncBuiltinESMExports();
}
