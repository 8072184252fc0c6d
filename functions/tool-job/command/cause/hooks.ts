import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeHook } from './node-hook.ts';
import { pythonHook } from './python-hook.ts';
import { rubyHook } from './ruby-hook.ts';

/** Both are relative to the job's folder. */
export const hooksFolder = 'cause';
export const nodeHookFile = `${hooksFolder}/hook.cjs`;

type Variables = Readonly<Record<string, string>>;

/** Writes a hook for each runtime. @returns the variables that load them before whatever `environment` loads. */
export function installHooks(jobFolder: string, environment: Variables, commands: string): Variables {
  const folder = join(jobFolder, hooksFolder);
  const [node, ruby] = [join(jobFolder, nodeHookFile), join(folder, 'hook.rb')];
  mkdirSync(folder);
  writeFileSync(node, nodeHook);
  writeFileSync(join(folder, 'sitecustomize.py'), pythonHook);
  writeFileSync(ruby, rubyHook);
  const before = (name: string, value: string, separator: string): Variables => ({
    [name]: [value, environment[name]].filter(Boolean).join(separator),
  });
  // Under its permission model, Node.js refuses to start with a file that it may not read.
  const isConfined = /--(?:experimental-)?permission\b/.test(`${commands} ${environment['NODE_OPTIONS']}`);
  // Node.js understands quotes here since version 12.
  const nodePath = /[\s"\\]/.test(node) ? JSON.stringify(node) : node;
  return {
    ...(!isConfined && before('NODE_OPTIONS', `--require ${nodePath}`, ' ')),
    ...before('PYTHONPATH', folder, ':'),
    // RUBYOPT has no quoting.
    ...(!/\s/.test(ruby) && before('RUBYOPT', `-r${ruby}`, ' ')),
  };
}
