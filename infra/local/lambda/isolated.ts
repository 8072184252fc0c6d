import { type ChildProcess, fork } from 'node:child_process';
import { offsetMs } from '../process/clock.ts';
import { siblingScript } from '../process/program.ts';
import type { FunctionSpec, InvocationFacts } from './context.ts';
import type { Runner } from './runner.ts';

/** A function that runs in processes of its own, so that one can be killed in the middle of its work. */
export interface IsolatedFunction {
  readonly entry: string;
  /** Path or URL of the module whose export `handler` is the function. */
  readonly module: string;
  /** Node options of the processes, for example a loader. */
  readonly execArgv?: readonly string[];
}

/** What the parent sends: the module to load, then invocations. */
export type ChildRequest =
  | { readonly module: string }
  | { readonly event: unknown; readonly facts: InvocationFacts; readonly clockOffsetMs: number };

export type ChildResponse =
  | { readonly answer: unknown }
  | { readonly error: { readonly name: string; readonly message: string; readonly stack?: string } };

interface Child {
  readonly process: ChildProcess;
  readonly initialized: Promise<unknown>;
  reserved: boolean;
}

/** Runs a function in a pool of child processes, each handling one invocation at a time. */
export function isolated(
  spec: FunctionSpec,
  isolation: IsolatedFunction,
  environment: Readonly<Record<string, string>>,
): Runner {
  const children = new Set<Child>();

  function startChild(): Child {
    const forked = fork(siblingScript(import.meta.url, 'child.ts', 'lambda-child.mjs'), {
      env: { ...process.env, ...environment },
      execArgv: [...(isolation.execArgv ?? [])],
    });
    const child: Child = {
      process: forked,
      initialized: callChild(forked, { module: isolation.module }, spec),
      reserved: false,
    };
    forked.on('exit', () => children.delete(child));
    children.add(child);
    return child;
  }

  return {
    reserve() {
      const child = [...children].find(({ reserved }) => !reserved) ?? startChild();
      child.reserved = true;
      return {
        initialized: child.initialized,
        run: (event, facts) => callChild(child.process, { event, facts, clockOffsetMs: offsetMs() }, spec),
        release() {
          child.reserved = false;
        },
        discard() {
          children.delete(child);
          child.process.kill('SIGKILL');
        },
      };
    },
    pids() {
      const busyFirst = [...children].sort((a, b) => Number(b.reserved) - Number(a.reserved));
      return busyFirst.flatMap((child) => child.process.pid ?? []);
    },
    stop() {
      for (const child of children) child.process.kill('SIGKILL');
    },
  };
}

function callChild(child: ChildProcess, request: ChildRequest, spec: FunctionSpec): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown>();
  const done = () => {
    child.off('message', answered).off('exit', ended).off('error', reject);
  };
  const answered = (message: unknown) => {
    done();
    const answer = message as ChildResponse;
    if ('answer' in answer) resolve(answer.answer);
    else reject(Object.assign(new Error(answer.error.message), answer.error));
  };
  const ended = (code: number | null, signal: string | null) => {
    done();
    reject(new Error(`${spec.name}: its process ended (${signal ?? `code ${code}`}) before it responded`));
  };
  child.on('message', answered).on('exit', ended).on('error', reject);
  child.send(request, (error) => error && reject(error));
  return promise;
}
