import type { ProblemView } from '../web-app/model/views.ts';

/** A request that the console itself turns down. It has no error code, because no command can meet it. */
export class Refusal extends Error {
  readonly status: number;
  readonly view: ProblemView;

  constructor(status: number, message: string, hint?: string) {
    super(message);
    this.status = status;
    this.view = { code: '', message, hint, isRefusal: [401, 403, 404].includes(status), signIn: status === 401 };
  }
}

export const notSignedIn = (): Refusal => new Refusal(401, 'You are not signed in, or your session has ended.');

/** The same whether the repository is unknown, is not served or is closed to the user. */
export const noSuchRepository = (): Refusal =>
  new Refusal(
    404,
    'This repository was not found, or you are not one of its collaborators.',
    'If its organization uses single sign-on, open the repository on GitHub once, then sign out here and sign in again.',
  );
