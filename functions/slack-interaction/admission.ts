import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { blockActions, buttonValue } from '../../events/slack.ts';
import type { SlackClick } from '../../events/slack-click.ts';
import { decodeUtf8 } from '../../shared/input/decode.ts';
import { formatSize, maxBytes } from '../../shared/input/limits.ts';
import { tryParseJson } from '../../shared/json/try-parse.ts';
import { isSignedBySlack } from './signature.ts';

export const MAX_BODY_BYTES = maxBytes.slackRequest;

export interface AdmissionRules {
  /** Resolves to undefined if Slack is not configured. */
  readonly signingSecret: () => Promise<string | undefined>;
  readonly clock: { readonly now: () => number };
}

export type Click = Pick<
  SlackClick,
  'team' | 'user' | 'channel' | 'message' | 'verdict' | 'repository' | 'approvalRequest'
>;

/** `reason` is fixed text, so it is safe to log. */
export type Admission =
  | { readonly admitted: true; readonly body: Uint8Array; readonly click: Click }
  | { readonly admitted: false; readonly status: 200 | 400 | 401 | 404 | 413; readonly reason: string };

const refused = (status: Exclude<Admission, { admitted: true }>['status'], reason: string): Admission => ({
  admitted: false,
  status,
  reason,
});

/** Validates a request. The signature is verified before the body is parsed. */
export async function admit(
  event: APIGatewayProxyEventV2,
  { signingSecret, clock }: AdmissionRules,
): Promise<Admission> {
  const body = Buffer.from(event.body ?? '', event.isBase64Encoded ? 'base64' : 'utf8');
  if (body.byteLength > MAX_BODY_BYTES) return refused(413, `the body is larger than ${formatSize(MAX_BODY_BYTES)}`);

  const secret = await signingSecret();
  if (secret === undefined) return refused(404, 'Slack is not set up for this installation');
  if (!isSignedBySlack(secret, body, event.headers, clock.now()))
    return refused(
      401,
      'the signature does not match or is older than five minutes: check that Slack and Lockkeeper use the same signing secret',
    );

  const payload = parsePayload(body);
  if (payload === undefined) return refused(400, 'the body is not a form with a JSON payload in UTF-8');
  const click = parseClick(payload);
  return click === undefined
    ? refused(200, 'the interaction is not a click on Approve or Reject')
    : { admitted: true, body, click };
}

function parsePayload(body: Buffer): unknown {
  const field = /(?:^|&)payload=([^&]*)/.exec(decodeUtf8(body) ?? '')?.[1] ?? '';
  try {
    // Unlike URLSearchParams, this refuses escapes that are not UTF-8.
    return tryParseJson(decodeURIComponent(field.replaceAll('+', ' ')));
  } catch {
    return undefined;
  }
}

const verdicts: ReadonlyMap<string, Click['verdict']> = new Map([
  ['lockkeeper-approve', 'approve'],
  ['lockkeeper-reject', 'reject'],
]);

function parseClick(payload: unknown): Click | undefined {
  const read = blockActions.safeParse(payload);
  if (!read.success) return undefined;
  const { user, team, container, actions } = read.data;
  const [pressed] = actions;
  const verdict = verdicts.get(pressed?.action_id ?? '');
  const value = buttonValue.safeParse(tryParseJson(pressed?.value ?? ''));
  const from = user.team_id ?? team?.id;
  if (verdict === undefined || !value.success || from === undefined) return undefined;
  const { repository, ...approvalRequest } = value.data;
  return {
    team: from,
    user: user.id,
    channel: container.channel_id,
    message: container.message_ts,
    verdict,
    repository: { id: repository },
    approvalRequest,
  };
}
