import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { urlFromParts, withoutDriver } from '../history/migrated-url.ts';

type Variables = CommandWork['command']['environment'];

export interface NamedUrl {
  readonly variable: string;
  readonly url: string;
}

/** The distinct PostgreSQL URLs that `connects_to` names, or else all of those in `env`. */
export function databaseUrls({ connectsTo, command: { environment } }: CommandWork): NamedUrl[] {
  const found = (connectsTo ?? Object.keys(environment)).flatMap((variable) => {
    const isHost = connectsTo !== undefined || variable === 'PGHOST';
    const url = urlIn(environment, variable) ?? (isHost ? urlFromParts(environment, variable) : undefined);
    return url === undefined ? [] : [{ variable, url }];
  });
  return found.filter(({ url }, at) => found.findIndex((other) => other.url === url) === at);
}

/** Adds the login that a tool takes from other variables: libpq's, or those beside the URL, such as FLYWAY_USER. */
function urlIn(variables: Variables, variable: string): string | undefined {
  const url = withoutDriver(variables[variable] ?? '').replace(/^jdbc:/, '');
  if (!/^postgres(ql)?:/.test(url)) return undefined;
  const prefix = variable.replace(/UR[LI]$/, '');
  const login = {
    user: /\/\/[^/]+@|[?&]user=/.test(url) ? [] : [`${prefix}USER`, `${prefix}USERNAME`, 'PGUSER'],
    password: /\/\/[^/]*:[^/]*@|[?&]password=/.test(url) ? [] : [`${prefix}PASSWORD`, 'PGPASSWORD'],
  };
  const added = Object.entries(login).flatMap(([parameter, names]) => {
    const value = names.map((name) => variables[name]).find(Boolean);
    return value ? `${parameter}=${encodeURIComponent(value)}` : [];
  });
  return added.length > 0 ? `${url}${url.includes('?') ? '&' : '?'}${added.join('&')}` : url;
}

/** Whether the line has the URL of a database that is not PostgreSQL. */
export const hasOtherDatabase = ({ command }: CommandWork): boolean =>
  Object.values(command.environment).some((value) =>
    /^(?:jdbc:)?(?:mysql2?|mariadb|sqlite3?|file|libsql|sqlserver|mssql|mongodb)(?:\+\w+)?:/.test(value),
  );
