/** Classes the driver's errors by what happens next. The codes are in appendix A of PostgreSQL's manual. */

import pg from 'pg';
import { type Advice, advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { addressText, ipv6OnlyHint, type PostgresAddress } from './address.ts';

/** `refused`: a retry cannot help. `again`: nothing happened, and a retry may work. `unknown`: it may have run. */
export type Failure = 'refused' | 'again' | 'unknown';

/** The SQLSTATE of an error that the server sent, also if it is the cause of one of ours. */
export function sqlState(error: unknown): string | undefined {
  if (error instanceof pg.DatabaseError) return error.code;
  return error instanceof Error ? sqlState(error.cause) : undefined;
}

const tlsFailure = /CERT|SELF_SIGNED|UNABLE_TO_VERIFY|^ERR_(TLS|O?SSL)_|does not support SSL/;
const loginFailure =
  /authentication failed|password|no such (user|database)|user.* not found|^SASL|not allowed|required|unsupported|quota/i;

export function connectFailure(error: unknown): Failure {
  const state = sqlState(error);
  if (error instanceof LockkeeperError || isTlsFailure(error)) return 'refused';
  // Poolers and proxies report both a failed login and a server that is away with 08P01 or XX000.
  if (state === undefined || /^(08|XX)/.test(state)) return loginFailure.test(reasonOf(error)) ? 'refused' : 'again';
  return /^(53|57)/.test(state) ? 'again' : 'refused';
}

export function statementFailure(error: unknown): Failure {
  const state = sqlState(error);
  if (error instanceof LockkeeperError) return 'refused';
  // A server that shuts down, or a pooler that loses its server, can say so after the commit.
  if (state === undefined || /^(08|57P|58|XX|40003)/.test(state)) return 'unknown';
  return /^(40|53[23]|55P03|57014)/.test(state) ? 'again' : 'refused';
}

const isTlsFailure = (error: unknown): boolean =>
  tlsFailure.test((error as NodeJS.ErrnoException).code ?? (error as Error).message);

const reasonOf = (error: unknown): string =>
  ((error as Error).message || String((error as NodeJS.ErrnoException).code)).replace(/\.$/, '');

const grantsAdvice: Advice = [
  'Check that the URL names the right role.',
  { verb: 'state-init', when: 'If it has lost its grants, as after a restore', how: 'with the owner’s URL' },
];

function adviceFor(error: unknown): Advice | undefined {
  if (sqlState(error) === '42501' && /denied for (schema|table|view)|row-level security/.test(reasonOf(error)))
    return grantsAdvice;
  const hint = hintFor(error);
  return hint === undefined ? undefined : [hint];
}

function hintFor(error: unknown): string | undefined {
  if (isTlsFailure(error))
    return /does not support/.test(reasonOf(error))
      ? 'Turn on TLS in the server. On a network that you trust, add sslmode=disable to the URL instead.'
      : 'Download your provider’s CA certificate and add sslrootcert=<file> to the URL. ' +
          'To encrypt without checking who answers, use sslmode=no-verify.';
  const state = sqlState(error);
  if (/SSL.* required|no encryption|insecure/i.test(reasonOf(error))) return 'Add sslmode=verify-full to the URL.';
  if (state === '25006') return 'Use the URL of the primary server, and a role that may write.';
  if (state === '53300') return 'Raise the connection limit, or close other sessions, then run the command again.';
  if (state === '53100') return 'Give the database more storage, then run the command again.';
  return undefined;
}

/** STATE_DATABASE if the failure is `refused`, otherwise STORE_UNREACHABLE. */
export function databaseError(address: PostgresAddress, error: unknown, failure: Failure): LockkeeperError {
  if (error instanceof LockkeeperError) return error;
  const reason = address.password ? reasonOf(error).replaceAll(address.password, '***') : reasonOf(error);
  const where = `the state database at ${addressText(address)}`;
  // The driver's error is left out, because its text is not masked.
  const cause = Object.assign(new pg.DatabaseError(reason, 0, 'error'), { code: sqlState(error) });
  if (failure !== 'refused') {
    const advice = adviceFor(error) ?? [
      ipv6OnlyHint(address) ??
        'Check that the server is running and that this machine can reach it, then run the command again.',
    ];
    return new LockkeeperError(
      { code: 'STORE_UNREACHABLE', message: `Cannot reach ${where}: ${reason}.`, ...advised(...advice) },
      { cause },
    );
  }
  return new LockkeeperError(
    { code: 'STATE_DATABASE', message: `Cannot use ${where}: ${reason}.`, ...advised(...(adviceFor(error) ?? [])) },
    { cause },
  );
}
