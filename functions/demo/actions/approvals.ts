/** The three ways in which people approve. Each is a signed request to the installation's HTTP API. */

import { account } from '../../../infra/local/template/endpoints.ts';
import { sessionTokenOf } from '../../../infra/local/wire/session-token.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { type Installation, installationFromOutputs } from '../../cli/backends/remote/installation.ts';
import { check } from '../context/chapter.ts';
import type { DemoContext, Pull } from '../context/context.ts';
import { press } from '../harness/slack.ts';
import { slackIds } from './plans.ts';
import { digestOf } from './production.ts';
import { sendWebhook } from './pull-requests.ts';

type Login = keyof typeof slackIds;

/** Presses Approve on the newest card. */
export async function approveInSlack({ harness }: DemoContext, login: Login): Promise<void> {
  const status = await press(harness, { user: slackIds[login], button: 'Approve' });
  check(status === 200, 'the Slack handler accepts a signed click', status);
}

export async function approveByComment(context: DemoContext, login: Login, { number }: Pull, run: Run): Promise<void> {
  const body = `/lockkeeper approve ${digestOf(run).slice(0, 12)}`;
  const delivery = await sendWebhook(context, 'issue_comment.created', { number, sender: login, body });
  check(delivery.status === 202, 'the webhook handler accepts a signed comment', delivery);
}

/** Sends the request of `lockkeeper approve --installation`. */
export async function approveByCli(context: DemoContext, login: Login, run: Run): Promise<void> {
  const { api, store } = installationFor(context, login);
  await api.decide({
    action: 'approve',
    requestId: store.ids.fresh(),
    run: run.id,
    q: run.approval.request?.q ?? 0,
    digest: digestOf(run),
  });
}

export const sessionOf = (login: Login): string => `arn:aws:sts::${account}:assumed-role/${login}/laptop`;

/** Opens the installation as the CLI does, with a session of this person's role. */
export function installationFor({ harness: { emulator } }: DemoContext, login: Login): Installation {
  const session = {
    AWS_ACCESS_KEY_ID: login,
    AWS_SESSION_TOKEN: sessionTokenOf(login, sessionOf(login)),
  };
  return installationFromOutputs('lockkeeper', emulator.outputs, { ...emulator.environment, ...session });
}
