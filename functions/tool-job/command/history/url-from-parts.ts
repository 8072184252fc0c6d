type Variables = Readonly<Record<string, string>>;

/**
 * The URL for a host's variable and those that share its prefix, such as DB_HOST, DB_USER, DB_PASSWORD and DB_NAME.
 * Undefined if a part is missing or ambiguous, because a guess could lead to another database's table.
 */
export function urlFromParts(variables: Variables, hostVariable: string): string | undefined {
  const prefix = /^(.*?)(?:HOST(?:_?NAME)?|SERVER)$/i.exec(hostVariable)?.[1];
  if (prefix === undefined) return undefined;
  const related = Object.entries(variables).filter(([name, value]) => name.startsWith(prefix) && value !== '');
  function part(ending: RegExp, otherwise?: string): string | undefined {
    const values = related.flatMap(([name, value]) => (ending.test(name.slice(prefix?.length)) ? value : []));
    return new Set(values).size > 1 ? undefined : (values[0] ?? otherwise);
  }
  const host = variables[hostVariable] ?? '';
  // A developer's machine often has another server on the default port.
  const usualPort = /^(?:localhost$|127\.|::1$)/i.test(host) ? undefined : '5432';
  const parts = Object.entries({
    host,
    port: part(/^PORT$/i, variables['PGPORT'] ?? usualPort),
    user: part(/^USER(?:_?NAME)?$/i),
    password: part(/^(?:PASS(?:WORD|WD)?|PWD)$/i),
    dbname: part(/^(?:(?:DB|DATABASE)(?:_?NAME)?|NAME)$/i),
    sslmode: part(/^SSL_?MODE$/i, variables['PGSSLMODE'] ?? 'prefer'),
  });
  if (parts.some(([, value]) => !value)) return undefined;
  return `postgresql://?${parts.map(([name, value = '']) => `${name}=${encodeURIComponent(value)}`).join('&')}`;
}
