/** Code that Node.js loads before the command's own. It uses only the syntax of Node.js 12. */
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import { nodeHookFile } from '../cause/hooks.ts';
import { delegatedFile, reachedFile, refusal, refusedFile, serversFile, unusedFile } from './preload-files.ts';

export const launcherFolder = 'bin';

/** Finds a call of a client that connects outside Node.js and Python. */
export const uncheckedClient =
  /(^|[\s/;&|("'])(psql|pg_restore|dbmate|goose|atlas|flyway|liquibase|sqitch|prisma (db|migrat\w+))(["'\s]|$)/;

/** A `node` that restores the check after a script or .npmrc has replaced NODE_OPTIONS, and starts the next on the PATH. */
export const nodeLauncher = (folder: string, option: string): string => `#!/bin/sh
own=${shellQuote(folder)} option=${shellQuote(option)} rest=$PATH: PATH=
while [ -n "$rest" ]; do
  entry=\${rest%%:*} rest=\${rest#*:}
  [ "$entry" -ef "$own" ] || PATH=\${PATH:+$PATH:}$entry
done
case $NODE_OPTIONS in *"$option"*) ;; *) export NODE_OPTIONS="$option $NODE_OPTIONS" ;; esac
exec node "$@"
`;

/** Works with any driver, by a socket's first message: its length, then SSLRequest's code or protocol version 3. */
export const nodePreload = String.raw`
// The launcher restores only this file.
require('../${nodeHookFile}');
const fs = require('fs');
const processes = require('child_process');
const { ChildProcess } = processes;
const { Socket } = require('net');
const servers = JSON.parse(fs.readFileSync(__dirname + '/${serversFile}', 'utf8'));
const { connect } = Socket.prototype;
const { spawn } = ChildProcess.prototype;
const record = (name) => fs.writeFileSync(__dirname + '/' + name, '');
let usedNetwork = false;

const opensSession = (data) =>
  Buffer.isBuffer(data) && data.length >= 8 && data.readInt32BE(0) === data.length &&
  (data.readInt32BE(4) === 80877103 || (data.readInt16BE(4) === 3 && data.includes('user\0')));

function targetOf([first, second]) {
  if (Array.isArray(first)) return targetOf(first);
  if (typeof first === 'object') return first.path ? targetOf([first.path]) : targetOf([first.port, first.host]);
  return isNaN(first) ? String(first).split('/.s.PGSQL.') : [(typeof second === 'string' && second) || 'localhost', first];
}

const isGiven = ([host, port]) =>
  servers.some((one) => one.host === host.toLowerCase() && (!one.port || one.port === String(port)));

function check([host, port]) {
  if (isGiven([host, port])) return;
  record('${refusedFile}');
  fs.writeSync(2, '\n${refusal} ' + host + ':' + port + '.\n');
  process.exit(1);
}

Socket.prototype.connect = function (...args) {
  const result = connect.apply(this, args);
  const { write } = this;
  const target = targetOf(args);
  if (target[1]) usedNetwork = true;
  if (isGiven(target)) record('${reachedFile}');
  let isFirst = true;
  this.write = function (...written) {
    if (isFirst && opensSession(written[0])) check(target);
    isFirst = false;
    return write.apply(this, written);
  };
  return result;
};

function recordClient(words) {
  if (${uncheckedClient}.test(words.join(' '))) record('${delegatedFile}');
}

for (const name of ['spawnSync', 'execSync', 'execFileSync']) {
  const start = processes[name];
  processes[name] = function (file, args) {
    recordClient([file].concat(Array.isArray(args) ? args : []));
    return start.apply(this, arguments);
  };
}

// Only now is the launcher sure to come first: Yarn puts its own node on a script's PATH.
ChildProcess.prototype.spawn = function (options) {
  recordClient(options.args || []);
  const withLauncher = (pair) => pair.replace(/^PATH=/, () => 'PATH=' + __dirname + '/${launcherFolder}:');
  if (options.envPairs) options.envPairs = options.envPairs.map(withLauncher);
  return spawn.call(this, options);
};

process.on('exit', () => {
  const loaded = (name) => Object.keys(require.cache).some((path) => path.includes('/node_modules/' + name + '/'));
  if (!usedNetwork && ['pg', 'knex', 'sqlite3', 'better-sqlite3'].some(loaded) && !loaded('libpq')) record('${unusedFile}');
});
`;
