import { z } from 'zod';
import { editsOf } from '../kit/edit.ts';
import { clientIdOf } from './app-shape.ts';
import { repositoryEdit } from './find-repository.ts';
import { signInOf } from './sign-in.ts';
import type { Context } from './state.ts';

const edit = editsOf<Context>();

export const signInEdits = {
  /** Adds a callback URL or a client secret in the App's settings. */
  'github.oauthClient': edit(
    z.strictObject({ callbackUrl: z.url().optional(), clientSecret: z.string().min(1).optional() }),
    ({ callbackUrl, clientSecret }, ctx) => {
      if (callbackUrl) signInOf(ctx).callbackUrls.push(callbackUrl);
      if (clientSecret) signInOf(ctx).clientSecrets.push(clientSecret);
      return { clientId: clientIdOf(ctx) };
    },
  ),
  /** A user revokes the App's authorization, and with it every token. */
  'github.revokeAuthorization': edit(z.strictObject({ login: z.string() }), ({ login }, ctx) => {
    const signIn = signInOf(ctx);
    signIn.authorized = signIn.authorized.filter((each) => each !== login);
    for (const issued of [signIn.codes, signIn.tokens])
      for (const [key, owner] of Object.entries(issued)) if (owner.login === login) delete issued[key];
  }),
  /** Another account installs the App, and refuses every user's token, as an IP allow list does. */
  'github.forbiddenInstallation': edit(z.strictObject({ id: z.int() }), ({ id }, ctx) => {
    const signIn = signInOf(ctx);
    signIn.forbidden = [...(signIn.forbidden ?? []), id];
  }),
  'github.visibility': repositoryEdit({ private: z.boolean() }, (input, place) => {
    place.private = input.private;
  }),
} as const;
