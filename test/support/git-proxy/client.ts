/** Starts each helper at its first call. An idle helper does not keep this process alive. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileCacheVariables } from '../../../infra/local/process/compile-cache.ts';
import { type Answer, type Call, readMessage, writeMessage } from './protocol.ts';

/** A small heap is cheap to fork. */
const helperArgs = [
  '--max-semi-space-size=1',
  '--disable-warning=ExperimentalWarning',
  join(import.meta.dirname, 'helper.ts'),
];
/** Read now, because tests change these variables. */
const options = { cwd: tmpdir(), env: { PATH: process.env['PATH'], ...compileCacheVariables() } };
const helperEnded = 'The helper that starts git has ended.';

let asyncHelper: ChildProcess | undefined;
const pending = new Map<number, (answer: Answer) => void>();
let lastId = 0;

export function callAsync(call: Call): Promise<Answer> {
  asyncHelper ??= startAsyncHelper();
  const id = ++lastId;
  asyncHelper.channel?.ref();
  asyncHelper.send({ id, ...call });
  return new Promise((resolve) => pending.set(id, resolve));
}

function startAsyncHelper(): ChildProcess {
  const helper = spawn(process.execPath, helperArgs, {
    ...options,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    serialization: 'advanced',
  });
  helper.on('message', (answer: Answer & { readonly id: number }) => {
    pending.get(answer.id)?.(answer);
    pending.delete(answer.id);
    if (pending.size === 0) helper.channel?.unref();
  });
  helper.on('disconnect', () => {
    throw new Error(helperEnded);
  });
  helper.unref();
  return helper;
}

interface Pipe {
  readonly read: number;
  readonly write: number;
}

let syncHelper: Pipe | undefined;

export function callSync(call: Call): Answer {
  syncHelper ??= startSyncHelper();
  writeMessage(syncHelper.write, call);
  const answer = readMessage<Answer>(syncHelper.read);
  if (!answer) throw new Error(helperEnded);
  return answer;
}

function startSyncHelper(): Pipe {
  const [calls, answers] = [openPipe(), openPipe()];
  spawn(process.execPath, helperArgs, { ...options, stdio: [calls.read, answers.write, 'inherit'] }).unref();
  closeSync(calls.read);
  closeSync(answers.write);
  return { read: answers.read, write: calls.write };
}

/** A blocking pipe, which `spawn` cannot create. */
function openPipe(): Pipe {
  const folder = mkdtempSync(join(options.cwd, 'lockkeeper-pipe-'));
  const path = join(folder, 'pipe');
  execFileSync('mkfifo', [path], options);
  // Opening a named pipe only to read or only to write would block, unless it is already open for both.
  const both = openSync(path, 'r+');
  const pipe = { read: openSync(path, 'r'), write: openSync(path, 'w') };
  closeSync(both);
  rmSync(folder, { recursive: true });
  return pipe;
}
