import { orUndefined } from '../../../shared/errors/error.ts';
import { slackSecretOf } from '../../../shared/platform/slack/secret.ts';
import type { Probes } from '../doctor/installation/probes.ts';
import { confirm } from '../output/prompt.ts';
import type { SecretStore } from '../secrets/secret-store.ts';
import { type SetupSession, setupFailed, slackInputs } from './session/session.ts';

/** The history scopes let Lockkeeper find its own message after a lost response. */
const slackManifest = (interactionsUrl: string): object => ({
  display_information: { name: 'Lockkeeper', description: 'Requests approval for releases' },
  features: { bot_user: { display_name: 'Lockkeeper', always_online: true } },
  oauth_config: { scopes: { bot: ['chat:write', 'channels:history', 'groups:history'] } },
  settings: { interactivity: { is_enabled: true, request_url: interactionsUrl }, token_rotation_enabled: false },
});

/** Offers to create the Slack app, and stores its credentials once Slack has accepted the token. */
export async function connectSlack(
  session: SetupSession,
  store: SecretStore,
  probes: Pick<Probes, 'slackTeam'>,
  interactionsUrl: string,
): Promise<void> {
  const { input, prompt, supplied, reporter } = session;
  if (input.slack === false) return;
  if (!input.replaceSlack && (await store.read('slack')))
    return reporter.note('Kept the stored Slack app. --replace-slack replaces it.');
  const requested = input.slack || input.replaceSlack || slackInputs.some((name) => supplied.has(name));
  if (!requested && !(prompt && !input.yes && (await confirm(prompt, 'Post approval requests to Slack?')))) return;
  if (!slackInputs.every((name) => supplied.has(name))) {
    const manifest = encodeURIComponent(JSON.stringify(slackManifest(interactionsUrl)));
    const url = `https://api.slack.com/apps?new_app=1&manifest_json=${manifest}`;
    session.open('Create the Slack app and install it in your workspace', url);
  }
  const botToken = await readCredential(session, 'slack-bot-token', 'Bot User OAuth Token, under OAuth & Permissions');
  const label = 'Signing Secret, under Basic Information';
  const signingSecret = await readCredential(session, 'slack-signing-secret', label);
  const value = JSON.stringify({ botToken, signingSecret });
  if (!orUndefined(() => slackSecretOf('slack', value)))
    throw setupFailed('The Slack token or signing secret is too short. Neither was stored.');
  const team = await probes.slackTeam(botToken);
  await store.update('slack', value);
  reporter.note(
    `Connected Slack workspace ${team}. Invite @Lockkeeper to a channel and name that channel in lockkeeper.yaml.`,
  );
}

async function readCredential(
  { supplied, prompt, redactor }: SetupSession,
  name: (typeof slackInputs)[number],
  label: string,
): Promise<string> {
  const value = supplied.get(name)?.trim() ?? (await prompt?.(`${label} (hidden): `, { hidden: true }));
  if (!value)
    throw setupFailed(
      `Slack needs the app’s ${label}.`,
      `Run the command again with --secret-from ${name}=VARIABLE, or with --no-slack.`,
    );
  redactor.register(value, name);
  return value;
}
