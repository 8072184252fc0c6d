import { waitFailure } from '../../engine/inspect/await-external.ts';
import { atServedCommit } from '../../engine/redeploy/redeploy-job.ts';
import { hasCode, LockkeeperError } from '../../errors/error.ts';
import type { WriteGuard } from '../../http/request.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { outputsIn } from '../../plan/references.ts';
import { resolveParams } from '../../plan/resolve.ts';
import { bindLineOp, credentialsOf, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { resolveSecretSet } from '../../secrets/secret-set.ts';
import { awaitedFor, firstPollAfter, longestDeployWait } from '../../store/runs/deploy-wait.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';

export const readOnlyGuard: WriteGuard = {
  beforeWrite() {
    throw new Error('a read-only call tried to write to a provider');
  },
};

/** Whether a waiting run must start its next round: its deployment has ended, or its deadline has passed. */
export async function isWaitOver(ports: Ports, run: Run): Promise<boolean> {
  const hasWaited = (ms: number): boolean => awaitedFor(run, ms, ports.clock.now()).length > 0;
  if (hasWaited(longestDeployWait)) return true;
  if (modeOf(ports).receivesEvents && !hasWaited(firstPollAfter)) return false;
  return eventHappened(ports, run).catch((error: unknown) => {
    // A waiting run cannot fail. Its next round can, and names the damaged item.
    if (hasCode(error, 'RECEIPT_CORRUPT')) return true;
    throw error;
  });
}

/** Binds a line's op for polling, outside any round. */
export async function readOnlyCall(
  ports: Pick<Ports, 'secrets' | 'redactor' | 'registry' | 'bindOp'>,
  run: Run,
  line: RunLine,
): ReturnType<typeof bindLineOp> {
  const variables = credentialsOf(opOf(ports, line.spec), line.spec.provider).map(({ variable }) => variable);
  const bound = await bindLineOp(
    ports,
    { ...run, commit: line.spec.commit ?? run.commit },
    line,
    await resolveSecretSet(ports.secrets, run.environment, [], variables, ports.redactor),
    readOnlyGuard,
  );
  return atServedCommit(line.spec, bound);
}

/** Resolves a line's parameters from public outputs alone. */
export function paramsForPoll(line: RunLine, lines: readonly RunLine[]): ResolvedParams {
  const known = new Map(lines.map(({ spec, result }) => [spec.id, result?.outputs ?? {}]));
  return resolveParams(line.spec.params, {
    output: (id, name) => ({ value: known.get(id)?.[name] ?? undefined, sensitive: false }),
    secret: () => undefined,
  });
}

/** Polls the provider once per awaited line. Passing errors are left to the next poll. */
async function eventHappened(
  ports: Pick<Ports, 'secrets' | 'redactor' | 'registry' | 'bindOp' | 'table'>,
  run: Run,
): Promise<boolean> {
  const lines = await readLinesOfRound(ports.table, run);
  const awaited = new Set(
    lines.flatMap(({ result }) =>
      result?.status === 'waiting' && result.waitingFor === 'deploy' ? (result.waitingOn ?? []) : [],
    ),
  );
  for (const line of lines.filter(({ spec }) => awaited.has(spec.id))) {
    if (await hasDeploymentEnded(ports, run, line, lines)) return true;
  }
  return false;
}

async function hasDeploymentEnded(
  ports: Pick<Ports, 'secrets' | 'redactor' | 'registry' | 'bindOp'>,
  run: Run,
  line: RunLine,
  lines: readonly RunLine[],
): Promise<boolean> {
  const op = opOf(ports, line.spec);
  if (!op.awaitExternal) return false;
  const params = paramsForPoll(line, lines);
  let isBound = false;
  try {
    const { call } = await readOnlyCall(ports, run, line);
    isBound = true;
    const outputs = await op.awaitExternal(params, call);
    const wanted = lines
      .flatMap(({ spec, result }) => (result?.status === 'waiting' ? outputsIn(spec.params) : []))
      .filter((one) => one.line === line.spec.id);
    return outputs !== undefined && wanted.some(({ output }) => outputs[output] !== undefined);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    // A process that lacks the credential has not asked the provider, and leaves the run to one that has it.
    return isBound && waitFailure(error) !== undefined;
  }
}
