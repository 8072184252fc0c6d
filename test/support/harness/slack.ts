/** Helpers for approving in Slack. */
import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { handleInteraction } from '../../../functions/slack-interaction/interaction.ts';
import { type Press, type Pressed, pressed, signed } from '../../../infra/simulator/slack/press.ts';
import type { Decision } from '../../../shared/model/approval/decision.ts';
import { buttonIds } from '../../../shared/render/slack/card.ts';
import { putPolicy } from './approvals.ts';
import type { Harness } from './harness.ts';

export const signingSecret = 'the signing secret of the fake workspace';
export const channel = 'C0RELEASES';

/** Commits a policy with Slack approvers for production. */
export function enableSlackApprovals(harness: Harness, production: object = {}): void {
  const approvers = [
    { github: 'robin', slack: 'U0000ROBIN' },
    { github: 'alex', slack: 'U0000ALEX' },
    { github: 'kim', slack: 'U00000KIM' },
  ];
  const slack = { channel, mention: 'S0RELEASERS' };
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { approvers, slack, ...production } } }));
  for (const { github } of approvers) harness.code.people.set(github, 'maintain');
}

/** What Slack sends to the function. */
export const eventOf = ({
  headers,
  body,
}: {
  headers: Readonly<Record<string, string>>;
  body: string;
}): APIGatewayProxyEventV2 => ({ headers, body, isBase64Encoded: false }) as unknown as APIGatewayProxyEventV2;

/** Calls the Slack interaction handler. */
export async function take(
  harness: Harness,
  request: { headers: Readonly<Record<string, string>>; body: string },
): Promise<number | undefined> {
  const { table, queues, ids, log } = harness.world();
  return (
    await handleInteraction(
      { table, queues, ids, log, clock: harness.clock, signingSecret: async () => signingSecret },
      eventOf(request),
    )
  ).statusCode;
}

/** Clicks a button on the newest card without draining the queues. */
export async function press(harness: Harness, press: Press): Promise<number | undefined> {
  return take(harness, signed(pressed(harness.slack.state, press), signingSecret, harness.clock.now()));
}

/** Clicks a button and drains the queues. */
export async function presses(harness: Harness, user: string, button: Press['button'] = 'Approve'): Promise<void> {
  await press(harness, { user, button });
  await harness.quiet();
}

/** The approval request and verdict encoded in a button. */
export function decisionIn({ actions: [action] }: Pressed): {
  readonly run: string;
  readonly q: number;
  readonly digest: string;
  readonly verdict: Verdict;
} {
  const { run, q, digest } = JSON.parse(String(action?.['value'])) as { run: string; q: number; digest: string };
  return { run, q, digest, verdict: action?.['action_id'] === buttonIds.approve ? 'approve' : 'reject' };
}

type Verdict = Decision['verdict'];

export const lastEphemeral = (harness: Harness, user: string): string | undefined =>
  harness.slack.state.whispers.findLast((whisper) => whisper.user === user)?.text;
