import { LockkeeperError } from '../../errors/error.ts';
import { tryParseObject } from '../../json/json-value.ts';

/** The Slack app's credentials, stored as one JSON secret. */
export interface SlackSecret {
  /** The `xoxb-…` token for API calls. */
  readonly botToken: string;
  /** Verifies incoming interactions. */
  readonly signingSecret: string;
}

/** Parses the secret. @throws LockkeeperError SECRET_UNRESOLVED, without revealing its content. */
export function slackSecretOf(id: string, text: string): SlackSecret {
  const { botToken, signingSecret } = tryParseObject(text) ?? {};
  if (
    typeof botToken === 'string' &&
    botToken.length >= 20 &&
    typeof signingSecret === 'string' &&
    signingSecret.length >= 20
  )
    return { botToken, signingSecret };
  throw new LockkeeperError({
    code: 'SECRET_UNRESOLVED',
    message: `The secret ${id} must be JSON: {"botToken": "xoxb-…", "signingSecret": "…"}.`,
  });
}
