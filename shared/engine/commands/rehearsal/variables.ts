/** The variables of a rehearsal: the copy's credentials, and no others. */

import type { DatabaseAddress } from '../../../model/op/database.ts';
import type { CommandValue, CommandValues } from '../records/values.ts';
import type { Connection, Login } from './connections.ts';

/** A connection to the database that is copied. */
export interface SourceConnection extends Connection {
  readonly address: DatabaseAddress;
  readonly password: string;
}

/** By the variable of each connection to the source. */
export type CopyLogins = Readonly<Record<string, Login>>;

/** Stands in for a secret, so that a program which only requires the variable still starts. */
export const placeholder = 'withheld-during-the-rehearsal-of-a-migration';

type IsSecret = (text: string) => boolean;

export interface RehearsalVariables {
  readonly variables: CommandValues;
  /** The paths of those that hold the placeholder. */
  readonly withheld: readonly string[];
}

export function rehearsalVariables(
  given: CommandValues,
  sources: readonly SourceConnection[],
  logins: CopyLogins,
  isSecret: IsSecret,
): RehearsalVariables {
  const redirects = sources.flatMap((from) => {
    const to = logins[from.variable];
    return to ? { from, to } : [];
  });
  function onCopy(path: string, { value, sensitive }: CommandValue): CommandValue | undefined {
    const redirected = path.startsWith('env.')
      ? redirect(path.slice('env.'.length), value, redirects, isSecret)
      : undefined;
    if (redirected) return redirected;
    // mutation-point: rehearsal.withhold
    return sensitive || isSecret(value) || namesSource(value, sources) ? undefined : { value, sensitive };
  }
  const values = Object.entries(given).map(([path, value]) => [path, onCopy(path, value)] as const);
  return {
    variables: Object.fromEntries(
      values.map(([path, value]) => [path, value ?? { value: placeholder, sensitive: false }]),
    ),
    withheld: values.filter(([, value]) => value === undefined).map(([path]) => path),
  };
}

/** Undefined unless the value is a connection to the source, or one of its parts. */
function redirect(
  name: string,
  value: string,
  redirects: readonly { readonly from: SourceConnection; readonly to: Login }[],
  isSecret: IsSecret,
): CommandValue | undefined {
  const own = redirects.find(({ from }) => from.variable === name);
  if (own) {
    const redirected = own.from.redirect(own.to, isSecret);
    return { value: redirected, sensitive: redirected !== own.to.host };
  }
  for (const { from, to } of redirects) {
    const { host, port, user, database } = from.address;
    if (value === from.password) return { value: to.password, sensitive: true };
    if (value.toLowerCase() === host) return { value: to.host, sensitive: false };
    if (value === String(port) && /PORT$/i.test(name)) return { value: String(to.port), sensitive: false };
    if (value === user || value === database || isTlsMode(name, value)) return { value, sensitive: false };
  }
  return undefined;
}

const isTlsMode = (name: string, value: string): boolean =>
  /SSL_?MODE$/i.test(name) && /^(?:disable|allow|prefer|require|verify-ca|verify-full)$/.test(value);

/** Whether a text holds the host or the password of the source. */
export const namesSource = (text: string, sources: readonly SourceConnection[]): boolean =>
  sources.some(
    ({ address, password }) =>
      text.toLowerCase().includes(address.host) ||
      [password, encodeURIComponent(password)].some((one) => text.includes(one)),
  );
