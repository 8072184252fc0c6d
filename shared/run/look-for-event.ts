import type { WriteGuard } from '../engine/bind.ts';
import { callFor, credentialsOf, opOf } from '../engine/line-call.ts';
import { resolveParams } from '../engine/resolve.ts';
import { LockkeeperError } from '../errors/error.ts';
import { outputsIn } from '../plan/references.ts';
import { resolveSet } from '../secrets/sealed-set.ts';
import { awaitedFor, firstPollAfter, longestDeployWait } from './deploy-wait.ts';
import type { Run, RunLine } from './items.ts';
import { readLinesOfRound } from './run-store.ts';
import type { ControlWorld } from './world.ts';

export const readsOnly: WriteGuard = {
  beforeWrite() {
    throw new Error('a read-only call tried to write to a provider');
  },
};

/** Whether a waiting run must start its next round: its deployment has ended, or its deadline has passed. */
export async function isWaitOver(world: ControlWorld, run: Run): Promise<boolean> {
  if (run.phase !== 'waiting') return false;
  const hasWaited = (ms: number): boolean => awaitedFor(run, ms, world.clock.now()).length > 0;
  if (hasWaited(longestDeployWait)) return true;
  return (world.stack === 'embedded' || hasWaited(firstPollAfter)) && eventHappened(world, run);
}

/** Binds a line's op for polling, outside any round. */
export async function readOnlyCall(world: ControlWorld, run: Run, line: RunLine): ReturnType<typeof callFor> {
  const variables = credentialsOf(opOf(world, line.spec), line.spec.provider).map(({ variable }) => variable);
  return callFor(world, run, line, await resolveSet(world.secrets, run.environment, [], variables, world.redactor), readsOnly);
}

/** Polls the provider once per awaited line. Provider errors are left to the next poll. */
async function eventHappened(world: ControlWorld, run: Run): Promise<boolean> {
  const lines = await readLinesOfRound(world.table, run);
  const awaited = new Set(lines.flatMap(({ result }) => (result?.status === 'waiting' && result.waitingFor === 'deploy' ? (result.waitingOn ?? []) : [])));
  for (const line of lines.filter(({ spec }) => awaited.has(spec.id))) {
    if (await hasTold(world, run, line, lines)) return true;
  }
  return false;
}

async function hasTold(world: ControlWorld, run: Run, line: RunLine, lines: readonly RunLine[]): Promise<boolean> {
  const op = opOf(world, line.spec);
  if (!op.awaitExternal) return false;
  const known = new Map(lines.map(({ spec, result }) => [spec.id, result?.outputs ?? {}]));
  const params = resolveParams(line.spec.params, {
    output: (id, name) => ({ value: known.get(id)?.[name] ?? undefined, sensitive: false }),
    secret: () => undefined,
  });
  try {
    const { call } = await readOnlyCall(world, run, line);
    const outputs = await op.awaitExternal(params, call);
    const wanted = lines.flatMap(({ spec, result }) => (result?.status === 'waiting' ? outputsIn(spec.params) : [])).filter((one) => one.line === line.spec.id);
    return outputs !== undefined && wanted.some(({ output }) => outputs[output] !== undefined);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return error.code === 'EXTERNAL_FAILED' || error.code === 'BUILD_SKIPPED';
  }
}
