import type { Environment } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { SLACK_API_URL, slackChat } from '../../shared/platform/slack/chat.ts';
import type { SlackSecret } from '../../shared/platform/slack/secret.ts';
import type { Chat } from '../../shared/ports/chat.ts';
import type { WorkerPorts } from '../../shared/runtime/ports.ts';

/** Creates a Slack client that calls `load` on first use. Shared with the CLI's local workers, so it must not load the AWS SDK. */
export function lazyChat(
  environment: Environment,
  { redactor, timing }: Pick<WorkerPorts, 'redactor' | 'timing'>,
  secretId: string,
  load: () => Promise<SlackSecret>,
): Chat {
  async function connect(): Promise<Chat> {
    const { botToken, signingSecret } = await load();
    redactor.register(botToken, secretId);
    redactor.register(signingSecret, secretId);
    const baseUrl = environment['SLACK_API_URL'] || SLACK_API_URL;
    return slackChat({ baseUrl, botToken, clock: systemClock, redact: redactor.mask, timeoutMs: timeoutOf(timing) });
  }
  let connected: Promise<Chat> | undefined;
  const chat = (): Promise<Chat> => {
    connected ??= connect();
    return connected;
  };
  return {
    team: async () => (await chat()).team(),
    post: async (...args) => (await chat()).post(...args),
    update: async (...args) => (await chat()).update(...args),
    postEphemeral: async (...args) => (await chat()).postEphemeral(...args),
    find: async (...args) => (await chat()).find(...args),
  };
}

/** Short enough that a slow Slack request leaves time for the rest of the control step. */
const timeoutOf = ({ functionTimeout }: WorkerPorts['timing']): number => Math.min(8_000, functionTimeout / 4);
