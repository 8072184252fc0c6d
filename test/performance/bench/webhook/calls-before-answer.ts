import { spawn } from 'node:child_process';
import { createHash, createHmac } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { payloadOf, signed } from '../../../../infra/simulator/slack/press.ts';
import { type ScriptedEndpoint, scriptedEndpoint } from '../../../contract/scripted-endpoint.ts';
import { atMost, type Row } from '../row.ts';

const here = import.meta.dirname;
const secret = 'a webhook secret for the bench';

const mostCalls = 2;

/** The AWS calls that the deployed webhook and Slack bundles make before they answer. */
export async function callsBeforeAnswer(folder: string): Promise<Row[]> {
  const aws = await scriptedEndpoint(({ operation, input }) => ({ body: answerOf(operation, input) }));
  try {
    const event = join(folder, 'event.json');
    writeFileSync(event, JSON.stringify(signedEvent()));
    const webhook = [join(here, 'deliver.fixture.mjs'), join(folder, 'functions/github-webhook/index.mjs'), event];
    const click = join(folder, 'click.json');
    writeFileSync(click, JSON.stringify(signedClick()));
    const slack = [join(here, 'deliver.fixture.mjs'), join(folder, 'functions/slack-interaction/index.mjs'), click];
    return [await callsRow('webhook', webhook, '202', aws), await callsRow('slack', slack, '200', aws)];
  } finally {
    await aws.stop();
  }
}

/** The SQS client verifies the message digest, so the stub must return it. */
function answerOf(operation: string, input: Record<string, unknown>): object {
  if (operation === 'GetSecretValue')
    return {
      SecretString:
        input['SecretId'] === 'slack'
          ? JSON.stringify({ botToken: 'xoxb-a-token-of-the-bench', signingSecret: secret })
          : secret,
    };
  if (operation === 'SendMessage')
    return { MessageId: 'm-1', MD5OfMessageBody: createHash('md5').update(String(input['MessageBody'])).digest('hex') };
  return {};
}

async function callsRow(name: string, program: readonly string[], taken: string, aws: ScriptedEndpoint): Promise<Row> {
  const deliveries = 3;
  aws.requests.length = 0;
  const lines = await outputOf([...program, String(deliveries)], aws.url);
  const operations = aws.requests.map((request) => request.operation);
  const secrets = operations.filter((operation) => operation === 'GetSecretValue').length;
  return atMost(`${name}: AWS calls before responding`, mostCalls, {
    value: (operations.length - secrets) / deliveries,
    digits: 2,
    sound: secrets === 1 && lines.length === deliveries && lines.every((line) => line === taken),
    details: [`${deliveries} deliveries to one process: ${operations.join(', ')}`],
  });
}

async function outputOf(program: readonly string[], endpoint: string): Promise<string[]> {
  const child = spawn(process.execPath, [...program], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: environmentOf(endpoint),
  });
  return (await text(child.stdout)).split('\n').filter((line) => line !== '');
}

const environmentOf = (endpoint: string): Record<string, string> => ({
  AWS_ENDPOINT_URL: endpoint,
  AWS_REGION: 'us-east-1',
  AWS_ACCESS_KEY_ID: 'local',
  AWS_SECRET_ACCESS_KEY: 'local',
  TABLE_NAME: 'table',
  CONTROL_QUEUE_URL: `${endpoint}/000000000000/control`,
  WEBHOOK_SECRET_ID: 'webhook',
  SLACK_SECRET_ID: 'slack',
  REPOSITORIES: '*',
});

function signedEvent(): object {
  const body = readFileSync(join(here, '../../../../events/samples/github-pull-request.json'), 'utf8');
  const signature = `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`;
  const headers = { 'x-github-event': 'pull_request', 'x-github-delivery': 'd-1', 'x-hub-signature-256': signature };
  return { version: '2.0', headers, body, isBase64Encoded: false };
}

/** Repeats one click. The stub table does not deduplicate. */
function signedClick(): object {
  const value = JSON.stringify({
    repository: '1296269',
    run: '5d41402abc4b2a76b9719d911017c592',
    q: 1,
    digest: 'a'.repeat(64),
  });
  const payload = payloadOf({
    user: 'U0000ROBIN',
    team: 'T0000ACME',
    channel: 'C0RELEASES',
    ts: '1.2',
    action: { action_id: 'lockkeeper-approve', value },
  });
  return { version: '2.0', ...signed(payload, secret, Date.now()), isBase64Encoded: false };
}
