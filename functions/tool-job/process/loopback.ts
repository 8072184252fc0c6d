/** Keeps a job's programs from sending loopback requests to a proxy, which cannot reach this machine's servers. */
import type { RunTool } from './run-tool.ts';

type Variables = Readonly<Record<string, string>>;

/** Not every client reads a range. `[::1]` is left out, because Python's HTTPX refuses to start with it. */
const loopback = ['localhost', '127.0.0.1', '::1', '127.0.0.0/8'];

/** The `NO_PROXY` variables with loopback added. Empty if no proxy is set. */
export function loopbackExemption(environment: Variables): Variables {
  const named = (pattern: RegExp): string[] =>
    Object.keys(environment).filter((name) => pattern.test(name) && environment[name]?.trim());
  if (named(/^(?:https?|all)_proxy$/i).length === 0) return {};
  const given = named(/^no_proxy$/i);
  // Clients prefer different spellings, so a new one must not hide the entries of another.
  const listOf = (name: string): string => environment[given.includes(name) ? name : (given[0] ?? '')] ?? '';
  return Object.fromEntries(['no_proxy', 'NO_PROXY', ...given].map((name) => [name, withLoopback(listOf(name))]));
}

function withLoopback(list: string): string {
  const own = list.trim();
  // Most clients take `*` only as the whole value.
  if (own === '*') return own;
  const entries = own.split(/\s*,\s*/).filter(Boolean);
  return [...new Set([...entries, ...loopback])].join(',');
}

/** @param environment the variables that `run` gives every program. */
export const sparingLoopback =
  (run: RunTool, environment: Variables): RunTool =>
  (call) =>
    run({
      ...call,
      environment: { ...call.environment, ...loopbackExemption({ ...environment, ...call.environment }) },
    });
