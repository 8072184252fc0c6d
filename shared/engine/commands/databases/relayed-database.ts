/** A command or stack can pass a database's URL on. Only the address tells whether it still leads there. */

import type { Params } from '../../../model/config/plan.ts';
import type { DatabaseMarks } from '../../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { usesToolJob } from '../../../model/run/lines/line-spec.ts';
import { outputsIn } from '../../../plan/references.ts';
import { decryptLineOutputs } from '../../values/encrypted-outputs.ts';
import type { LineDependency } from '../../values/inputs.ts';
import type { CommandContext } from '../records/context.ts';
import { variablesOf } from '../records/values.ts';
import { addressesIn, type CommandDatabase, isRenewedSince } from './new-database.ts';

const serversIn = (values: readonly string[]): string[] =>
  addressesIn(values).flatMap((address) => address.split('/', 1));

/** @param lines the command's dependencies, including those of `databases`. */
export function withRelays(
  job: CommandContext,
  { once, migrations }: CommandLine,
  databases: readonly CommandDatabase[],
  lines: readonly LineDependency[],
): readonly CommandDatabase[] {
  if (!(once || migrations)) return databases;
  const env = variablesOf({ env: job.params['env'] ?? {} });
  const passed = env.filter(({ path }) => isRelayed(job, path));
  if (passed.length === 0) return databases;
  const [all = [], relayed = []] = [env, passed].map((some) => serversIn(some.map(({ value }) => value.value)));
  const serversOf = ({ line }: CommandDatabase): string[] =>
    lines.filter(({ spec }) => spec.id === line).flatMap((dependency) => serversOfLine(job, dependency));
  const known = databases.flatMap(serversOf);
  const isUnclear =
    all.length === 0 ? !databases.some(({ isUsed }) => isUsed) : relayed.some((server) => !known.includes(server));
  return databases.map((database) => {
    if (database.isUsed) return database;
    const own = serversOf(database);
    const isNamed = relayed.some((server) => own.includes(server));
    // If `env` also names another server, this may be only a migration's shadow database.
    if (isNamed && (once || all.every((server) => own.includes(server)))) return { ...database, relay: 'proven' };
    return isNamed || isUnclear ? { ...database, relay: 'possible' } : database;
  });
}

function isRelayed({ line, needs }: CommandContext, path: string): boolean {
  const value = (line.spec.params['env'] as Params)[path.slice('env.'.length)] ?? '';
  return outputsIn({ value }).some((used) => needs.some(({ spec }) => spec.id === used.line && usesToolJob(spec)));
}

function serversOfLine({ ports, secrets }: CommandContext, line: LineDependency): string[] {
  const outputs = { ...line.result?.outputs, ...(line.secret ?? decryptLineOutputs(ports, secrets, line)) };
  return serversIn(Object.entries(outputs).map(([name, value]) => `${name === 'host' ? 'postgres://' : ''}${value}`));
}

/** Says that a database which the command may reach through another line is new since `earlier`. */
export function relayDoubt(
  { line }: CommandContext,
  databases: readonly CommandDatabase[],
  earlier: DatabaseMarks,
): string | undefined {
  const renewed = databases.find((database) => database.relay === 'possible' && isRenewedSince(earlier, database));
  return (
    renewed &&
    `Line ${line.spec.id} cannot tell whether its database is new: ${renewed.line} was recreated or reset, and \`env\` may lead there through another line’s output.`
  );
}
