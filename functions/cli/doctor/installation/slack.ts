import type { Step } from '../../../../shared/errors/advice.ts';
import { orUndefined, problemOf } from '../../../../shared/errors/error.ts';
import { slackSecretOf } from '../../../../shared/platform/slack/secret.ts';
import { type Finding, failure, passed } from '../report.ts';
import type { Probes } from './probes.ts';

const fill: Step = { verb: 'setup', flags: { 'replace-slack': true }, note: 'See docs/guides/deploy.md.' };

/** Slack is optional. If it is set up, checks the bot token and the interactions route. */
export async function slackFindings(
  probes: Pick<Probes, 'secret' | 'slackTeam' | 'ping'>,
  { id, url }: { readonly id: string; readonly url: string },
): Promise<Finding[]> {
  const read = await probes.secret(id);
  if (!read.found) return [passed('Slack', `not set up (${read.why}); approval requests are not sent to Slack`)];
  const token = orUndefined(() => slackSecretOf(id, read.value).botToken);
  if (token === undefined) return [failure('Slack', `the value of ${id} cannot be used`, fill)];
  return [await tokenFinding(probes, token), routeFinding(await probes.ping(url), url)];
}

async function tokenFinding(probes: Pick<Probes, 'slackTeam'>, token: string): Promise<Finding> {
  try {
    return passed('Slack', `the bot token is valid for workspace ${await probes.slackTeam(token)}`);
  } catch (error) {
    const { code, message } = problemOf(error);
    if (code !== 'PROVIDER_AUTH') throw error;
    return failure('Slack', message, 'Reinstall the app in the workspace to get a new bot token.', fill);
  }
}

function routeFinding(status: number, url: string): Finding {
  if (status === 401) return passed('Slack interactions', `${url} refuses an unsigned request with 401`);
  const remedy =
    status === 404
      ? 'The function has not seen the secret yet: try again in a minute.'
      : 'Check the function’s log. See docs/guides/runbook.md, section failed-clicks.';
  return failure('Slack interactions', `${url} returned ${status} for an unsigned request; expected 401`, remedy);
}
