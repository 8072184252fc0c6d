/** Implements `connects_to`. It catches a mistaken configuration, and is no sandbox: a command can turn it off. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { ToolFailure, ToolWarning } from '../../../../shared/model/iac/tool-work.ts';
import { launcherFolder, nodeLauncher, nodePreload, uncheckedClient } from './node-preload.ts';
import { delegatedFile, reachedFile, refusedFile, serversFile, unusedFile } from './preload-files.ts';
import { pythonPreload } from './python-preload.ts';

type Failure = Pick<ToolFailure, 'cause' | 'message'>;

export interface ConnectionCheck {
  /** To add to the command's environment. */
  readonly variables: Readonly<Record<string, string>>;
  /** Defined once a connection has been refused, even if the command then exits with 0. */
  failure(): Failure | undefined;
  /** Whether the command was seen neither to connect, nor to start a client that is not checked. */
  isUnconnected(): boolean;
  /** For a command that exited with 0. Fails if it evidently left the server alone, and warns if that is unknown. */
  confirm(warn: (warning: ToolWarning) => void): Failure | undefined;
}

export function checkConnections(jobFolder: string, { connectsTo, command }: CommandWork): ConnectionCheck {
  if (!connectsTo)
    return { variables: {}, failure: () => undefined, isUnconnected: () => false, confirm: () => undefined };
  const { environment } = command;
  const folder = join(jobFolder, 'connections');
  const preload = join(folder, 'preload.cjs');
  const servers = connectsTo.flatMap((name) => serversIn(environment[name] ?? ''));
  const option = `--require ${JSON.stringify(preload)}`;
  const bin = join(folder, launcherFolder);
  const has = (file: string): boolean => existsSync(join(folder, file));
  const isDelegated = (): boolean => has(delegatedFile) || uncheckedClient.test([command.text].flat().join(' '));
  mkdirSync(bin, { recursive: true });
  writeFileSync(join(bin, 'node'), nodeLauncher(bin, option), { mode: 0o700 });
  writeFileSync(join(folder, serversFile), JSON.stringify(servers));
  writeFileSync(preload, nodePreload);
  writeFileSync(join(folder, 'sitecustomize.py'), pythonPreload);
  const message =
    `The command was stopped, because it tried to connect to a PostgreSQL server other than the one in ${connectsTo.join(' or ')}.` +
    ' Set the variables that its configuration reads under `env`. If it needs both servers, name a variable for each in `connects_to`.';
  return {
    variables: {
      NODE_OPTIONS: [option, environment['NODE_OPTIONS']].filter(Boolean).join(' '),
      PYTHONPATH: [folder, environment['PYTHONPATH']].filter(Boolean).join(':'),
    },
    failure: () => (has(refusedFile) ? { cause: 'apply-failed', message } : undefined),
    isUnconnected: () => !has(reachedFile) && !isDelegated(),
    confirm(warn) {
      if (has(reachedFile)) return undefined;
      if (has(unusedFile) && !isDelegated()) return { cause: 'apply-failed', message: noConnection(connectsTo) };
      warn({ code: 'TOOL_WARNING', message: noConnection(connectsTo) });
      return undefined;
    },
  };
}

const noConnection = (names: readonly string[]): string =>
  `The command exited with status 0, but the job saw no connection to the server in ${names.join(' or ')}.` +
  ' It may have chosen SQLite or skipped its work: set the variables that it reads, such as NODE_ENV, under `env`, and check that its driver supports this runtime.' +
  ' If it connects over HTTP, or outside Node.js and Python, remove `connects_to`.';

/** A host name, an address or a socket's folder. Without `port`, any port matches. */
interface Server {
  readonly host: string;
  readonly port?: string;
}

const loopbackNames = ['localhost', '127.0.0.1', '::1'];

/** The servers that a URL, a libpq `host=… port=…` string or a bare host names. */
export function serversIn(value: string): Server[] {
  const setting = (key: string): string | undefined =>
    new URLSearchParams(value.split('?')[1]).get(key) ?? new RegExp(`(?:^| )${key} ?= ?'?([^ ']+)`).exec(value)?.[1];
  const authority = /:\/\/(?:[^/?]*@)?([^/?]*)/.exec(value)?.[1];
  const addresses = [setting('host'), authority].flatMap((list) => list?.split(',') ?? []);
  if (addresses.length === 0) return serversAt(value.trim(), undefined);
  return addresses.flatMap((address) => serversAt(address, setting('port') ?? '5432'));
}

/** A hosted database may have a pooler on another port. On this machine, another port is another server. */
function serversAt(address: string, defaultPort: string | undefined): Server[] {
  const [, name = address, port = defaultPort] = /^(\[.*\]|[^:]*)(?::(\d+))?$/.exec(address) ?? [];
  const host = name.toLowerCase().replaceAll('%2f', '/').replace(/[[\]]/g, '');
  if (host === '') return [];
  return loopbackNames.includes(host) ? loopbackNames.map((one) => ({ host: one, ...(port && { port }) })) : [{ host }];
}
