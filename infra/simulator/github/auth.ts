import { tryParseObject } from '../../../shared/json/json-value.ts';
import type { SimRequest, SimResponse } from '../kit/message.ts';
import { route } from '../kit/router.ts';
import { lifetime } from './app.ts';
import { githubError } from './errors.ts';
import { registrationRoutes } from './registration.ts';
import { signInRoutes } from './sign-in.ts';
import type { Context } from './state.ts';
import { codeloadPath } from './tarball.ts';
import { userOf } from './users.ts';

const withoutToken = { ...registrationRoutes, ...signInRoutes };

/** GitHub allows ten minutes, plus one for clock drift. */
const maxJwtSeconds = 660;

/** Returns an authentication error, if any. App routes require a JWT. Others accept any token except an expired installation token or an invalid user access token. */
export function refuseGitHub(request: SimRequest, ctx: Context): SimResponse | undefined {
  if (request.path.startsWith(codeloadPath) || route(withoutToken, request.method, request.path)) return undefined;
  const [, token] = /^(?:bearer|token) (\S+)$/i.exec(request.headers['authorization'] ?? '') ?? [];
  if (token === undefined) return githubError(401, 'Requires authentication');
  const forApp =
    request.path === '/app' ||
    request.path.startsWith('/app/') ||
    /^\/(repos\/[^/]+\/[^/]+|repositories\/\d+)\/installation$/.test(request.path);
  const claims = claimsOf(token);
  if (forApp)
    return claims === undefined
      ? githubError(401, 'A JSON web token could not be decoded')
      : outOfDate(claims, ctx.now / 1000);
  if (token.startsWith('ghu_') && userOf(request, ctx) === undefined) return githubError(401, 'Bad credentials');
  const expires = ctx.state.tokens[token];
  const { tokenLagMs } = ctx.state.settings;
  const isLagging = expires !== undefined && tokenLagMs !== undefined && ctx.now < expires - lifetime + tokenLagMs;
  if (claims !== undefined || isLagging || (expires !== undefined && expires <= ctx.now))
    return githubError(401, 'Bad credentials');
  return undefined;
}

interface Claims {
  readonly iss: unknown;
  readonly iat: number;
  readonly exp: number;
}

/** Decodes a JWT without verifying its signature. Undefined for other credentials. */
function claimsOf(token: string): Claims | undefined {
  const parts = token.split('.');
  if (parts.length !== 3) return undefined;
  const claims: Partial<Claims> = tryParseObject(Buffer.from(parts[1] ?? '', 'base64url').toString()) ?? {};
  if (claims.iss === undefined || typeof claims.iat !== 'number' || typeof claims.exp !== 'number') return undefined;
  return { iss: claims.iss, iat: claims.iat, exp: claims.exp };
}

function outOfDate(claims: Claims, now: number): SimResponse | undefined {
  const refuse = (message: string): SimResponse => githubError(401, message);
  if (claims.exp <= now)
    return refuse(
      "'Expiration time' claim ('exp') must be a numeric value representing the future time at which the assertion expires",
    );
  if (claims.exp - claims.iat > maxJwtSeconds || claims.exp - now > maxJwtSeconds)
    return refuse("'Expiration time' claim ('exp') is too far in the future");
  if (claims.iat > now + 60)
    return refuse("'Issued at' claim ('iat') must be an Integer representing the time that the assertion was issued");
  return undefined;
}
