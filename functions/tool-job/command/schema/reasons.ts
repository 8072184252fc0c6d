/** Says why a catalog could not be read. The driver's message can hold a host or a role, so none is quoted. */

/** Each pattern matches an error's code, which is a SQLSTATE, Node.js's or ours, and then its message. */
const reasons: readonly (readonly [RegExp, string])[] = [
  [/^ECONNREFUSED /, 'the server refused the connection'],
  [/^(?:ENOTFOUND|EAI_AGAIN) /, 'the server’s name did not resolve'],
  [/^(?:ENOENT|E(?:HOST|NET)UNREACH) /, 'the job cannot reach the server'],
  [
    /^\w*(?:CERT|SIGNATURE)\w* /,
    'the job does not trust the server’s certificate; set `PGSSLROOTCERT` under `env` to the file of its authority',
  ],
  [/^ .*does not support SSL/, 'the server offers no TLS; on a trusted network, add `sslmode=disable` to the URL'],
  [/^(?:28|08P01 .*authentication| SASL)/, 'the server refused the login'],
  [/^42501 /, 'the role may not read the catalog'],
  [/^53300 /, 'the server has no free connection'],
  [/^57P0/, 'the server was starting or stopping'],
  [/^55P03 /, 'another session has locked the catalog'],
  [/^(?:57014|ETIMEDOUT) |^ timeout expired/, 'the server did not answer in time'],
  [/^(?:ECONNRESET|EPIPE) |^ Connection terminated/, 'the server closed the connection'],
  [/^(?:42|0A)\w{3} /, 'the server lacks the catalog of PostgreSQL 13 or later'],
  [/^STATE_DATABASE /, 'the job cannot use the settings in the URL'],
];

export function reasonOf(error: unknown, signal: AbortSignal): string {
  if (signal.aborted)
    return signal.reason instanceof DOMException && signal.reason.name === 'TimeoutError'
      ? 'the server did not answer in time'
      : 'the job was stopped';
  const { code = '', message } = error as NodeJS.ErrnoException;
  const known = reasons.find(([pattern]) => pattern.test(`${code} ${message}`));
  return known?.[1] ?? `the query failed${/^[0-9A-Z]{5}$/.test(code) ? ` with SQLSTATE ${code}` : ''}`;
}
