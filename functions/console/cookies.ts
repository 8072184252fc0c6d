/** Sessions and unfinished sign-ins live in encrypted cookies, so the console stores nothing about its users. */
import { parseCookie, stringifySetCookie } from 'cookie';
import { EncryptJWT, errors, type JWTPayload, jwtDecrypt } from 'jose';
import { z } from 'zod';
import { epochSeconds } from '../../shared/time/timestamps.ts';

/** The prefix makes a browser refuse the cookie from any other host, and without TLS. */
const prefix = '__Host-lockkeeper-';

interface CookieKind<T> {
  readonly name: string;
  readonly shape: z.ZodType<T>;
  readonly seconds: number;
  readonly sameSite: 'strict' | 'lax';
}

const session = z.object({ id: z.int(), login: z.string(), token: z.string(), csrf: z.string() });
export type Session = z.infer<typeof session>;

/** Strict is enough for links from GitHub and Slack, because the page itself needs no session. It is never extended. */
export const sessionCookie: CookieKind<Session> = {
  name: 'session',
  shape: session,
  seconds: 3600,
  sameSite: 'strict',
};

const signIn = z.object({ state: z.string(), verifier: z.string(), to: z.string() });

/** One for each attempt, so that several tabs can sign in at once. It must come back with GitHub's redirect. */
export const signInCookie = (state: string): CookieKind<z.infer<typeof signIn>> => ({
  name: `sign-in-${Buffer.from(state).toString('hex').slice(0, 16)}`,
  shape: signIn,
  seconds: 600,
  sameSite: 'lax',
});

export interface Cookies {
  /** Undefined if the cookie is absent, expired, altered or of another kind or console. */
  read<T>(kind: CookieKind<T>): Promise<T | undefined>;
  /** These two return the value of a `Set-Cookie` header. */
  set<T extends JWTPayload>(kind: CookieKind<T>, value: T): Promise<string>;
  clear(kind: CookieKind<unknown>): string;
}

interface CookieContext {
  readonly key: Uint8Array;
  readonly url: string;
  /** Epoch ms. */
  readonly now: number;
}

export function cookiesOf(received: readonly string[], { key, url, now }: CookieContext): Cookies {
  const values = parseCookie(received.join('; '));
  const header = ({ name, sameSite }: CookieKind<unknown>, value: string, maxAge: number): string =>
    stringifySetCookie({ name: `${prefix}${name}`, value, maxAge, sameSite, path: '/', secure: true, httpOnly: true });
  return {
    async read({ name, shape }) {
      try {
        const { payload } = await jwtDecrypt(values[`${prefix}${name}`] ?? '', key, {
          audience: url,
          subject: name,
          currentDate: new Date(now),
          keyManagementAlgorithms: ['dir'],
          contentEncryptionAlgorithms: ['A256GCM'],
        });
        return shape.safeParse(payload).data;
      } catch (error) {
        if (error instanceof errors.JOSEError) return undefined;
        throw error;
      }
    },
    async set(kind, value) {
      const token = new EncryptJWT(value)
        .setProtectedHeader({ alg: 'dir', enc: 'A256GCM' })
        .setAudience(url)
        .setSubject(kind.name)
        .setExpirationTime(epochSeconds(now) + kind.seconds);
      return header(kind, await token.encrypt(key), kind.seconds);
    },
    clear: (kind) => header(kind, '', 0),
  };
}
