/** Asks the providers which database a command's variables lead to. */

import type { WriteGuard } from '../../../http/request.ts';
import type { OpCall } from '../../../model/op/call.ts';
import type { CopySource, DatabaseCopies } from '../../../model/op/database-copy.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { type CopyAccount, type NoRehearsal, noRehearsal } from '../../../model/run/lines/rehearsal.ts';
import { readOnlyGuard } from '../../../runtime/deadline.ts';
import { bindLineOp } from '../../../runtime/line-call.ts';
import { listed } from '../../../text/quoted.ts';
import type { CommandContext } from '../records/context.ts';
import { type CommandValues, variablesOf } from '../records/values.ts';
import { type Connection, findConnections } from './connections.ts';
import { namesSource, type SourceConnection } from './variables.ts';

export interface FoundSource {
  readonly is: 'found';
  readonly account: CopyAccount;
  readonly id: string;
  readonly connections: readonly (SourceConnection & Pick<CopySource, 'pooled'>)[];
}

export async function bindAccount(
  { ports, run, line, secrets }: CommandContext,
  account: CopyAccount,
  guard: WriteGuard,
): Promise<{ readonly copies: DatabaseCopies; readonly call: OpCall }> {
  const { account: _own, ...spec } = line.spec;
  const { op, call } = await bindLineOp(ports, run, { spec: { ...spec, ...account } }, secrets, guard);
  return { copies: op.copies as DatabaseCopies, call };
}

/** `env` and `setup_env`, by path. */
export const givenVariables = ({ params }: CommandContext): CommandValues =>
  Object.fromEntries(
    variablesOf(params).flatMap(({ path, value }) => (/^(?:setup_)?env\./.test(path) ? [[path, value]] : [])),
  );

export function connectionsOf(job: CommandContext): Connection[] {
  const env = Object.entries(givenVariables(job)).filter(([path]) => path.startsWith('env.'));
  return findConnections(Object.fromEntries(env.map(([path, { value }]) => [path.slice('env.'.length), value])));
}

export const isComplete = (connection: Connection): connection is SourceConnection =>
  Boolean(connection.address?.user && connection.password);

/** The one database that the command migrates. With `connects_to` it reaches no other, so their variables are merely withheld. */
export async function findSource(
  job: CommandContext,
  { connectsTo, setup = '', run }: CommandLine,
  accounts: readonly CopyAccount[],
): Promise<FoundSource | NoRehearsal> {
  const located = [];
  for (const connection of connectionsOf(job))
    located.push({ connection, found: await locate(job, accounts, connection) });
  // mutation-point: rehearsal.other-database
  const used = located.filter(({ connection, found }) =>
    connectsTo ? connectsTo.includes(connection.variable) : connection.isPostgres || found,
  );
  const unknown = used.find(({ found }) => !found);
  if (unknown) return whyNotFound(unknown.connection);
  const first = used[0]?.found;
  if (!first)
    return noRehearsal(
      'no variable in `env` holds a PostgreSQL connection',
      'Pass the database’s URL in `env`, and name that variable in `connects_to`.',
    );
  const isFirst = ({ found }: (typeof used)[number]): boolean => found?.source.id === first.source.id;
  if (!used.every(isFirst))
    return noRehearsal(
      `${listed(used.map(({ connection }) => connection.variable))} lead to different databases`,
      'Give each database its own line, or name the migrated one in `connects_to`.',
    );
  const connections = located
    .filter(isFirst)
    .flatMap(({ connection, found }) =>
      isComplete(connection) && found ? { ...connection, pooled: found.source.pooled } : [],
    );
  if (namesSource([setup, run].flat().join(' '), connections))
    return noRehearsal('the command’s text holds the database’s host or password', 'Pass them in `env` instead.');
  return { is: 'found', account: first.account, id: first.source.id, connections };
}

async function locate(
  job: CommandContext,
  accounts: readonly CopyAccount[],
  connection: Connection,
): Promise<{ readonly account: CopyAccount; readonly source: CopySource } | undefined> {
  if (!isComplete(connection)) return undefined;
  for (const account of accounts) {
    const { copies, call } = await bindAccount(job, account, readOnlyGuard);
    const source = await copies.findSource(connection.address, call);
    if (source) return { account, source };
  }
  return undefined;
}

const whyNotFound = (connection: Connection): NoRehearsal =>
  isComplete(connection)
    ? noRehearsal(
        `the database in ${connection.variable} is in no project that the plan names`,
        'Check the project under `providers`. If the migrations do not use that database, name the one that they use in `connects_to`.',
      )
    : noRehearsal(
        `the host, user and password of ${connection.variable} cannot be told apart`,
        'Pass the connection as one URL with a single host.',
      );
