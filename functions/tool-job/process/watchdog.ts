import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { jobIdVariable } from './detached.ts';

/**
 * Each input line gives the running process group and whether it was already interrupted; "done" means a clean exit. If the pipe closes
 * without "done", the job has crashed: the script interrupts the group, kills it after the grace period, kills what detached from it and removes the job's folder. Unsaved
 * state can no longer be encrypted, so it is moved to a private sibling folder. The script keeps the job's stderr open so that the runner sees
 * the job as running until cleanup ends.
 */
const script = `
group= ticks=$2
while read -r first second; do [ "$first" = done ] && exit 0; group=$first interrupted=$second; done
if [ -n "$group" ]; then
  [ "$interrupted" = true ] || kill -INT "-$group" 2>/dev/null
  while kill -0 "-$group" 2>/dev/null; do
    [ "$ticks" -gt 0 ] || kill -KILL "-$group" 2>/dev/null
    ticks=$((ticks - 1)); sleep 0.1
  done
fi
for round in 1 2 3 4 5; do
  left=$([ -z "$3" ] || grep -lsF "$3" /proc/[0-9]*/environ | cut -d/ -f3)
  [ -n "$left" ] || break
  kill -KILL $left 2>/dev/null; sleep 0.1
done
find "$1" -name errored.tfstate -type f 2>/dev/null | while IFS= read -r state; do kept=$(mktemp -d "$1-unsaved-XXXXXX") && mv "$state" "$kept/"; done
rm -rf "$1"`;

export interface Watchdog {
  /** While this process runs, the folder is in use or will be removed. */
  readonly pid: number | undefined;
  /** Registers the running process group. @param interrupted prevents a second interrupt, which would make the tool quit without saving. */
  watch(group: number | undefined, interrupted?: boolean): void;
  /** Reports that no process group is running. */
  unwatch(): void;
  /** Stops the watchdog after the job has removed its folder. */
  release(): void;
  /** Has the watchdog remove the folder, which the job failed to do, and exit. */
  abandon(): void;
}

/**
 * Starts a process that stops the tool and removes the job's folder if this process crashes. An unsupervised tool would keep writing (P9), and
 * the folder contains secrets.
 */
export function startWatchdog(folder: string, graceMs = 45_000, jobId?: string): Watchdog {
  const marker = jobId === undefined ? '' : `${jobIdVariable}=${jobId}`;
  const watchdog = spawn('/bin/sh', ['-c', script, 'guard', folder, String(Math.ceil(graceMs / 100)), marker], {
    detached: true,
    env: { PATH: '/usr/bin:/bin' },
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  watchdog.on('error', () => undefined);
  watchdog.stdin.on('error', () => undefined);
  watchdog.unref();
  const send = (line: string): void => void watchdog.stdin.write(`${line}\n`);
  return {
    pid: watchdog.pid,
    watch: (group, interrupted = false) => send(group === undefined ? '' : `${group} ${interrupted}`),
    unwatch: () => send(''),
    release: () => void watchdog.stdin.end('done\n'),
    abandon: () => void watchdog.stdin.end('\n'),
  };
}

const drain =
  'read -r line && exit 0; for fd in 3 4; do while kill -0 "-$1"; do cat <&$fd; sleep 0.1; done & done; wait';

/**
 * Keeps a tool's output pipes open if this process crashes. Otherwise SIGPIPE would kill the tool when it logs the watchdog's interrupt,
 * before it has saved its state.
 */
export function holdOutput(tool: ChildProcessWithoutNullStreams): void {
  if (tool.pid === undefined) return;
  const holder = spawn('/bin/sh', ['-c', drain, 'drain', String(tool.pid)], {
    detached: true,
    env: { PATH: '/usr/bin:/bin' },
    stdio: ['pipe', 'ignore', 'ignore', tool.stdout, tool.stderr],
  });
  holder.on('error', () => undefined).unref();
  holder.stdin?.on('error', () => undefined);
  tool.on('close', () => holder.stdin?.end('\n'));
  // Node pauses a stream that it hands to a child.
  tool.stdout.resume();
  tool.stderr.resume();
}
