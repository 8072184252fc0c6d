/** The life of a rehearsal's copy. Only the holder of the line's claim calls this, so no password is reset under a running job. */

import type { Step } from '../../../errors/advice.ts';
import { requestOf } from '../../../errors/details.ts';
import { LockkeeperError, ownAdviceOf, type Problem } from '../../../errors/error.ts';
import type { Requeue } from '../../../model/run/lines/line-result.ts';
import { type NoRehearsal, noRehearsal, type RehearsalRecord } from '../../../model/run/lines/rehearsal.ts';
import { deadline } from '../../../runtime/deadline.ts';
import { decrypt, encrypt } from '../../../secrets/encryption.ts';
import { capitalize } from '../../../text/quoted.ts';
import { formatUtc, secondsUntil } from '../../../time/timestamps.ts';
import type { Login } from './connections.ts';
import type { RehearsalContext } from './context.ts';
import { bindAccount, type FoundSource } from './source.ts';
import type { CopyLogins } from './variables.ts';

const copyName = ({ run, line }: RehearsalContext): string =>
  `lockkeeper/rehearsal/${run.id}-${line.round}-${line.spec.id}`;

const openAccount = (job: RehearsalContext, { account }: RehearsalRecord) =>
  bindAccount(job, account, deadline(job.ports.clock, job.line.until));

const longestWaitMs = 10 * 60_000;
/** After a crash, the redelivery alone may use up that time. */
const fewestSteps = 10;

function waitFor(job: RehearsalContext, seconds: number, why: string): Requeue | NoRehearsal {
  const { ports, line } = job;
  const waitedMs = ports.clock.now() + seconds * 1000 - (line.deferredSince ?? ports.clock.now());
  return waitedMs <= longestWaitMs || (line.attempt < fewestSteps && seconds * 1000 <= longestWaitMs)
    ? { later: seconds }
    : noRehearsal(`the copy was not ready within ${longestWaitMs / 60_000} minutes`, why, ...startAgain(job));
}

/** Unlike `apply`, both steps work as comments too. */
const startAgain = ({ run }: RehearsalContext): Step[] => [
  { verb: 'cancel', run: run.id, when: 'To get a rehearsal', first: 'fix the cause' },
  { verb: 'retry', run: run.id, when: 'After that' },
];

/** A provider that fails must not fail the release. */
export async function askProvider<T>(job: RehearsalContext, ask: () => Promise<T>): Promise<T | Requeue | NoRehearsal> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof LockkeeperError) || !error.code.startsWith('PROVIDER_')) throw error;
    const { problem } = error;
    const now = job.ports.clock.now();
    if (problem.code === 'PROVIDER_AGAIN')
      return waitFor(job, Math.max(5, secondsUntil(requestOf(problem).at ?? now, now)), problem.message);
    const why =
      problem.code === 'PROVIDER_AUTH' ? 'the provider’s key is missing or was refused' : 'the provider made no copy';
    return noRehearsal(
      why,
      problem.message,
      ...ownAdviceOf(problem).filter((part) => typeof part === 'string'),
      ...startAgain(job),
    );
  }
}

/** Takes the next step towards a copy on which each of the connections' roles has its own password. */
export async function advanceCopy(
  job: RehearsalContext,
  record: RehearsalRecord,
  source: FoundSource,
): Promise<Required<Pick<RehearsalRecord, 'takenAt' | 'sealed'>> | Requeue | NoRehearsal> {
  const { copies, call } = await openAccount(job, record);
  const logins: Record<string, Login> = {};
  let takenAt = 0;
  for (const { variable, address, password: sourcePassword, pooled } of source.connections) {
    const login = { role: address.user, database: address.database, sourcePassword };
    const step = await copies.create(
      { name: copyName(job), source: record.source, expiresAt: record.expiresAt, ...login },
      call,
    );
    if (step.is === 'waiting') return waitFor(job, step.seconds, `${capitalize(step.why)}.`);
    if (step.is === 'unavailable') return noRehearsal(step.why, ...startAgain(job));
    const { host, pooledHost, port, password } = step.copy;
    logins[variable] = { host: pooled ? pooledHost : host, port, password };
    takenAt = step.copy.takenAt;
  }
  const sealed = encrypt(job.secrets.ofOutputs, JSON.stringify(logins), copyName(job));
  return { takenAt, sealed };
}

/** Masks the passwords from now on. */
export function openLogins(job: RehearsalContext, { sealed }: RehearsalRecord): CopyLogins {
  if (sealed === undefined) return {};
  const logins = JSON.parse(decrypt(job.secrets.ofOutputs, sealed, copyName(job))) as CopyLogins;
  for (const { password } of Object.values(logins)) job.ports.redactor.register(password, 'the password of a copy');
  return logins;
}

/** Returns a warning if the provider fails, because the copy then expires. */
export async function removeCopy(job: RehearsalContext, record: RehearsalRecord): Promise<Problem[]> {
  try {
    const { copies, call } = await openAccount(job, record);
    await copies.remove(copyName(job), call);
    return [];
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    const message = `Line ${job.line.spec.id}: the copy ${copyName(job)} may not have been removed. ${error.message}`;
    return [
      {
        code: 'TOOL_WARNING',
        message,
        hint: `It expires at ${formatUtc(record.expiresAt)}, or you can delete it now.`,
      },
    ];
  }
}
