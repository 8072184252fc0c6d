/** Reads what the environments before a run's have logged about their migrations. */

import { problemOf } from '../../../errors/error.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import type { SchemaLog } from '../../../model/schema/log.ts';
import { mainScope } from '../../../plan/scope.ts';
import { environmentPolicy, isProtected } from '../../../policy/policy.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { readStage } from '../../../store/promotion/stage.ts';
import { upstreamRefusal } from '../../../store/sides/environment-side.ts';

interface UpstreamLine {
  readonly id: string;
  /** The folders of its migrations. */
  readonly folders: readonly string[];
  readonly log: SchemaLog;
}

export interface UpstreamLogs {
  readonly environment: string;
  /** Undefined if its state cannot be read. */
  readonly lines: readonly UpstreamLine[] | undefined;
}

/** A failed read is no error, because a release does not depend on its evidence. */
export interface Upstreams {
  /** The nearest environment that migrates one of the folders, or else the direct upstream. Undefined without `after`. */
  logsFor(folders: ReadonlySet<string>): Promise<UpstreamLogs | undefined>;
  /** Whether the run's commit has yet to pass the direct upstream. */
  isAhead(): Promise<boolean>;
}

export function upstreamsOf(ports: Pick<Ports, 'table' | 'log'>, run: Run, policy: Policy): Upstreams {
  const chain = chainBefore(policy, run.environment);
  const unlessFailed = <T>(reading: Promise<T>): Promise<T | undefined> =>
    reading.catch((error: unknown) => {
      ports.log.warn('could not read the upstream environment', { run: run.id, code: problemOf(error).code });
      return undefined;
    });
  const ledgers = new Map<string, Promise<UpstreamLogs['lines']>>();
  async function logsOf(environment: string): Promise<UpstreamLogs> {
    if (!ledgers.has(environment)) ledgers.set(environment, unlessFailed(readLines(ports, run, policy, environment)));
    return { environment, lines: await ledgers.get(environment) };
  }
  return {
    async logsFor(folders) {
      for (const environment of chain) {
        const found = await logsOf(environment);
        if (found.lines?.some((line) => line.folders.some((folder) => folders.has(folder))) ?? true) return found;
      }
      return chain[0] === undefined ? undefined : logsOf(chain[0]);
    },
    async isAhead() {
      const [environment] = chain;
      if (environment === undefined || traitsOf(run).isUnmerged) return environment !== undefined;
      const stage = await unlessFailed(readStage(ports.table, { ...run, environment }));
      return !stage?.soaked.some(({ commit }) => commit === run.commit);
    },
  };
}

/** Nearest first. */
function chainBefore(policy: Policy, environment: string): string[] {
  const upstream = environmentPolicy(policy, environment).after?.environment;
  return upstream === undefined ? [] : [upstream, ...chainBefore(policy, upstream)];
}

/** Like promotion, it trusts only the default branch's scope, and only on the run's own side of the state. */
async function readLines(
  { table }: Pick<Ports, 'table'>,
  run: Run,
  policy: Policy,
  environment: string,
): Promise<UpstreamLogs['lines']> {
  if (await upstreamRefusal(table, run, environment, isProtected(policy, environment))) return undefined;
  const ledger = await readLedger(table, runScope({ ...run, environment, scope: mainScope }));
  return ledger.flatMap((line) => {
    const { last, schemaLog: log = [] } = commandEntryIn(line)?.record ?? {};
    return last?.migrations ? { id: line.line, folders: Object.keys(last.migrations.folders), log } : [];
  });
}
