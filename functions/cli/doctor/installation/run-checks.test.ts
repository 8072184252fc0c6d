import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import type { GithubApp } from '../../../../shared/platform/github/client/app.ts';
import { appEvents, appPermissions } from '../../../../shared/platform/github/client/app-permissions.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { installationReader } from '../../backends/remote/remedies.ts';
import { doctorResult, type SpelledFinding, spellFinding } from '../report.ts';
import { neededOutputs } from './cloudformation.ts';
import type { Probes } from './probes.ts';
import { runChecks } from './run-checks.ts';

const version = '0.1.0';
const code = '00112233445566aa';
const webhookUrl = 'https://a1b2c3d4.execute-api.eu-central-1.amazonaws.com/webhooks/github';
const slackUrl = 'https://a1b2c3d4.execute-api.eu-central-1.amazonaws.com/slack/interactions';
const cliUrl = 'https://a1b2c3d4.execute-api.eu-central-1.amazonaws.com/cli';
const refusalAt = (url: string): number => (url.startsWith(cliUrl) ? 403 : 401);
const { privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  // The format that GitHub issues.
  privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
});
const ecKey = generateKeyPairSync('ec', {
  namedCurve: 'P-256',
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
}).privateKey;
const hexKey = (digit: string) => JSON.stringify({ id: '1', key: digit.repeat(64) });

const outputs: Record<string, string> = {
  ...Object.fromEntries(neededOutputs.map((name) => [name, `the ${name}`])),
  Version: version,
  CodeHash: code,
  WebhookUrl: webhookUrl,
  WebhookSecretName: 'lockkeeper/github-webhook',
  GithubAppSecretName: 'lockkeeper/github-app',
  SlackSecretName: 'lockkeeper/slack',
  SlackInteractionsUrl: slackUrl,
  CliApiUrl: cliUrl,
};
const secrets: Record<string, string> = {
  'lockkeeper/github-webhook': 'webhook-secret-value-1b3d5f7a9c',
  'lockkeeper/github-app': JSON.stringify({ appId: '1204512', privateKey }),
  'lockkeeper/fingerprint-key': hexKey('a'),
  'lockkeeper/sealing-key': hexKey('b'),
  'lockkeeper/slack': JSON.stringify({
    botToken: 'xoxb-the-token-of-the-bot',
    signingSecret: 'the signing secret of the app',
  }),
};
const described = { slug: 'lockkeeper-acme', permissions: { ...appPermissions }, events: [...appEvents] };
const hook = { url: webhookUrl, content_type: 'json', secret: '********', insecure_ssl: '0' };
const installation = {
  account: { login: 'acme' },
  permissions: { ...appPermissions },
  events: [...appEvents],
  suspended_at: null,
};

const delivery = (status: number) => ({ id: '1', guid: 'g', at: 0, status });
const now = Date.parse('2026-03-05T12:00:00Z');
const parameters = { Repositories: 'acme/storefront' };

const githubOf =
  (app: Partial<GithubApp> = {}): Probes['app'] =>
  () => ({
    describe: async () => described,
    hook: async () => hook,
    installations: async () => [installation],
    deliveriesSince: async () => [delivery(202), delivery(204)],
    ...app,
  });

/** Probes of a healthy installation, with overrides. */
const installed = (overrides: Partial<Probes> = {}): Probes => ({
  cfnStack: async () => ({ status: 'UPDATE_COMPLETE', outputs, parameters }),
  scheduleState: async () => 'ENABLED',
  secret: async (id) =>
    secrets[id] === undefined
      ? { found: false, why: `the secret ${id} does not exist, or has no value` }
      : { found: true, value: secrets[id] },
  depth: async () => ({ visible: 0, inFlight: 0 }),
  mappingState: async () => 'Enabled',
  subscriptions: async () => 1,
  concurrency: async () => 1000,
  buildQuota: async () => 15,
  projects: async (names) => names,
  missingSources: async () => [],
  secretNames: async () => [
    'lockkeeper/github-app',
    'lockkeeper/preview/NEON_API_KEY',
    'lockkeeper/preview/VERCEL_TOKEN',
  ],
  iamDetails: async () => [],
  ping: async (url) => refusalAt(url),
  pageStatus: async () => 200,
  acceptsClient: async () => true,
  app: githubOf(),
  slackTeam: async () => 'T0000ACME',
  ...overrides,
});

const stranger = { ...installation, account: { login: 'beta' } };
const disabled = (queue: string): Partial<Probes> => ({
  mappingState: async (url) => (url === queue ? 'Disabled' : 'Enabled'),
});

const withSecret = (name: string, value: string | undefined): Partial<Probes> => ({
  secret: async (id) => {
    const held = id === name ? value : secrets[id];
    return held === undefined
      ? { found: false, why: `the secret ${id} does not exist, or has no value` }
      : { found: true, value: held };
  },
});

const withInstallation = (changed: Partial<Record<string, string>>, status = 'CREATE_COMPLETE'): Partial<Probes> => ({
  cfnStack: async () => ({
    status,
    parameters,
    outputs: Object.fromEntries(
      Object.entries({ ...outputs, ...changed }).filter(([, value]) => value !== undefined),
    ) as Record<string, string>,
  }),
});

const check = async (probes: Probes): Promise<SpelledFinding[]> =>
  (
    await runChecks(probes, { installation: 'Lockkeeper', version, code, now }, (text) =>
      text.replaceAll('hunter2', '[REDACTED]'),
    )
  ).map((finding) => spellFinding(finding, installationReader('Lockkeeper')));
const notes = async (probes: Probes): Promise<string[]> =>
  (await check(probes)).flatMap(({ check, ok, says, remedy }) =>
    ok && remedy !== undefined ? [`${check}: ${says}`] : [],
  );
const withList = (list: string): Partial<Probes> => ({
  cfnStack: async () => ({ status: 'CREATE_COMPLETE', outputs, parameters: { Repositories: list } }),
});
const missing = async (probes: Probes): Promise<string[]> =>
  (await check(probes)).filter(({ ok }) => !ok).map(({ check, says }) => `${check}: ${says}`);

describe('lockkeeper doctor', () => {
  it('runs and passes every check on a healthy installation', async () => {
    const findings = await check(installed());
    expect(findings.filter(({ ok }) => !ok)).toEqual([]);
    expect(findings.map(({ check }) => check)).toEqual([
      'stack',
      'version',
      'Repositories',
      'secret lockkeeper/github-webhook',
      'secret lockkeeper/github-app',
      'secret lockkeeper/fingerprint-key',
      'secret lockkeeper/sealing-key',
      'webhook',
      'GitHub App',
      'GitHub App permissions',
      'GitHub App events',
      'GitHub App webhook',
      'GitHub App installations',
      'GitHub App and Repositories',
      'GitHub App deliveries',
      'Slack',
      'Slack interactions',
      'CLI API',
      'old IAM policies',
      'secrets of plans',
      'control queue',
      'lines queue',
      'tool projects',
      'tool code',
      'build quota',
      'roles of stacks',
      'schedule',
      'alarms',
      'concurrency',
    ]);
    expect(await notes(installed())).toEqual([]);
  });

  it('fails if the code of tool jobs is missing, and only notes that it may not look', async () => {
    expect(await missing(installed({ missingSources: async () => ['s3://code/a.zip'] }))).toEqual([
      expect.stringMatching(/^tool code: .*s3:\/\/code\/a.zip/),
    ]);
    expect(await notes(installed({ missingSources: () => Promise.reject(new Error('403')) }))).toEqual([
      expect.stringMatching(/^tool code: /),
    ]);
  });

  it.each<[string, Record<string, string>, RegExp]>([
    ['setup', { TemplateHash: 'hash' }, /^lockkeeper aws setup .*--installation Prod$/],
    ['a checkout', {}, /^npx cdk deploy .*-c stack=Prod -c secretsPrefix=lockkeeper-prod$/],
    ['a CDK app', { AllowedRepositories: '' }, /^npx cdk deploy(?!.* -c |.*Repositories)/],
  ])('suggests only deployments that fit a stack made by %s', async (_tool, marks, command) => {
    const described = {
      ...outputs,
      ...marks,
      Version: '0.0.1',
      CliApiUrl: '',
      WebhookSecretName: 'lockkeeper-prod/github-webhook',
    };
    const broken = (status: string, overrides: Partial<Probes>): Probes =>
      installed({
        cfnStack: async () => ({ status, outputs: described, parameters: { MaxFunctionMemory: '512' } }),
        concurrency: async () => 10,
        ...overrides,
      });
    const none = async () => undefined;
    const installations = [
      broken('UPDATE_COMPLETE', { scheduleState: none, mappingState: none, projects: async () => [] }),
      broken('UPDATE_COMPLETE', { missingSources: async () => ['s3://code/a.zip'] }),
      broken('UPDATE_ROLLBACK_COMPLETE', {}),
    ];
    const findings = (
      await Promise.all(
        installations.map((probes) => runChecks(probes, { installation: 'Prod', version, code, now }, String)),
      )
    )
      .flat()
      .map((finding) => spellFinding(finding, installationReader('Prod')));
    const checks = [
      'stack',
      'version',
      'Repositories',
      'CLI API',
      'control queue',
      'tool projects',
      'tool code',
      'schedule',
      'concurrency',
      'memory',
    ];
    for (const name of checks) {
      const { remedy = '' } = findings.find(({ check, remedy }) => check === name && remedy) ?? {};
      expect([name, ...(remedy.match(/(?<=`)(npx|lockkeeper) [^`]+/g) ?? [])]).toEqual([
        name,
        expect.stringMatching(command),
      ]);
    }
  });

  it('checks Slack only if its secret is set', async () => {
    const bare = await check(installed(withSecret('lockkeeper/slack', undefined)));
    expect(bare.filter(({ check }) => check.startsWith('Slack'))).toMatchObject([
      { ok: true, says: expect.stringContaining('not set up') },
    ]);
    expect(await missing(installed(withSecret('lockkeeper/slack', 'xoxb-alone')))).toEqual([
      'Slack: the value of lockkeeper/slack cannot be used',
    ]);
    const refused = new LockkeeperError({
      code: 'PROVIDER_AUTH',
      message: 'slack: auth.test was refused: token_revoked.',
    });
    expect(await missing(installed({ slackTeam: async () => Promise.reject(refused) }))).toEqual([
      'Slack: slack: auth.test was refused: token_revoked.',
    ]);
    const unseen: Partial<Probes> = { ping: async (url) => (url === slackUrl ? 404 : refusalAt(url)) };
    expect(await missing(installed(unseen))).toEqual([
      `Slack interactions: ${slackUrl} returned 404 for an unsigned request; expected 401`,
    ]);
  });

  it('notes an App or installation without merge queue events, and does not fail', async () => {
    const { merge_queues: _queues, ...permissions } = appPermissions;
    const older = { permissions, events: appEvents.filter((event) => event !== 'merge_group') };
    const installations = async () => [{ ...installation, ...older }];
    for (const [app, remedy] of [
      [githubOf({ installations, describe: async () => ({ ...described, ...older }) }), 'subscribe to Merge group'],
      [githubOf({ installations }), 'accept the new permissions'],
    ] as const) {
      expect(await missing(installed({ app }))).toEqual([]);
      expect(
        (await check(installed({ app }))).find(({ check }) => check === 'GitHub App merge queues')?.remedy,
      ).toContain(remedy);
    }
  });

  it('notes an App that cannot read commit statuses, and does not fail', async () => {
    const { statuses: _statuses, ...permissions } = appPermissions;
    const app = githubOf({ describe: async () => ({ ...described, permissions }) });
    expect(await missing(installed({ app }))).toEqual([]);
    const finding = (await check(installed({ app }))).find(({ check }) => check === 'GitHub App commit statuses');
    expect(finding?.remedy).toContain('set Commit statuses to read-only, then subscribe to Status');
  });

  it('does not require the members permission for a personal account', async () => {
    const { members: _members, ...permissions } = appPermissions;
    const by = (account: { login: string; type: string }) =>
      githubOf({ installations: async () => [{ ...installation, account, permissions }] });
    expect(await missing(installed({ app: by({ login: 'acme', type: 'User' }) }))).toEqual([]);
    expect(await missing(installed({ app: by({ login: 'acme', type: 'Organization' }) }))).toHaveLength(1);
  });

  it('stops if the CloudFormation stack is missing or incomplete', async () => {
    expect(await missing(installed({ cfnStack: async () => undefined }))).toEqual([
      'stack: CloudFormation stack Lockkeeper was not found in this account and region',
    ]);
    expect(await missing(installed(withInstallation({}, 'UPDATE_ROLLBACK_FAILED')))).toEqual([
      'stack: Lockkeeper is UPDATE_ROLLBACK_FAILED',
    ]);
    const [foreign] = await missing(installed(withInstallation({ TableName: undefined, ScheduleName: undefined })));
    expect(foreign).toContain('Lockkeeper is missing the outputs TableName, ScheduleName');
  });

  it.each([
    [
      'a stack of another version',
      withInstallation({ Version: '0.0.9' }),
      'version: the installation is version 0.0.9, but this CLI is 0.1.0',
    ],
    [
      'a webhook secret with a line end',
      withSecret('lockkeeper/github-webhook', 'webhook-secret-value-1b3d5f7a9c\n'),
      'github-webhook: its value cannot be used',
    ],
    [
      'a webhook secret somebody typed',
      withSecret('lockkeeper/github-webhook', 'swordfish'),
      'github-webhook: its value cannot be used',
    ],
    [
      'a sealing key of the wrong length',
      withSecret('lockkeeper/sealing-key', JSON.stringify({ id: '1', key: 'abc' })),
      'sealing-key: its value cannot be used',
    ],
    [
      'a fingerprint key that is gone',
      withSecret('lockkeeper/fingerprint-key', undefined),
      'fingerprint-key does not exist',
    ],
    [
      'a project in which tools run that is gone',
      { projects: async ([plan]) => [String(plan)] },
      'tool projects: missing from CodeBuild: the ToolApplyProjectName',
    ],
    ['a stack without the CLI API', withInstallation({ CliApiUrl: undefined }), 'CLI API: the installation has no API'],
    [
      'a missing CLI route',
      { ping: async (url) => (url.endsWith('/decide') ? 404 : refusalAt(url)) },
      '404 for an unsigned request; expected 403',
    ],
    [
      'a webhook that answers 200',
      { ping: async (url) => (url === webhookUrl ? 200 : refusalAt(url)) },
      'returned 200 for an unsigned request; expected 401',
    ],
    [
      'a webhook that cannot read its secret',
      { ping: async (url) => (url === webhookUrl ? 503 : refusalAt(url)) },
      'returned 503 for an unsigned request',
    ],
    [
      'an App whose key GitHub rejects',
      { app: githubOf({ describe: () => refused() }) },
      'GitHub rejected the App id or private key',
    ],
    [
      'an App without a permission',
      {
        app: githubOf({ describe: async () => ({ ...described, permissions: { ...appPermissions, checks: 'read' } }) }),
      },
      'missing: checks: write',
    ],
    [
      'an App without deployment events',
      {
        app: githubOf({
          describe: async () => ({ ...described, events: appEvents.filter((one) => one !== 'deployment_status') }),
        }),
      },
      'missing: deployment_status',
    ],
    [
      'an App with another webhook URL',
      { app: githubOf({ hook: async () => ({ ...hook, url: 'https://old.example/hook' }) }) },
      'GitHub sends to https://old.example/hook',
    ],
    [
      'an App that sends forms',
      { app: githubOf({ hook: async () => ({ ...hook, content_type: 'form' }) }) },
      'its content type is form',
    ],
    [
      'an App without a webhook secret',
      { app: githubOf({ hook: async () => ({ url: webhookUrl, content_type: 'json', insecure_ssl: '0' }) }) },
      'no secret is set',
    ],
    [
      'an App that does not verify TLS',
      { app: githubOf({ hook: async () => ({ ...hook, insecure_ssl: '1' }) }) },
      'SSL verification is off',
    ],
    [
      'an App that is installed nowhere',
      { app: githubOf({ installations: async () => [] }) },
      'not installed on any account',
    ],
    [
      'an owner who suspended the App',
      { app: githubOf({ installations: async () => [{ ...installation, suspended_at: '2026-01-01T00:00:00Z' }] }) },
      'suspended by acme',
    ],
    [
      'an owner who has not accepted',
      {
        app: githubOf({
          installations: async () => [
            installation,
            { ...installation, account: { login: 'beta' }, permissions: { metadata: 'read' } },
          ],
        }),
      },
      'beta has not accepted',
    ],
    [
      'one dead letter',
      { depth: async (url: string) => ({ visible: url.includes('LinesDead') ? 1 : 0, inFlight: 0 }) },
      'lines queue: 1 dead letter',
    ],
    ['an empty allow-list', withList(''), 'the allow-list is empty: every webhook is refused with 403'],
    [
      'an owner on the list who has not installed the App',
      withList('acme/storefront, other/*'),
      'the allow-list includes other, where the App is not installed',
    ],
    [
      'an account without a single secret of a plan',
      { secretNames: async () => ['lockkeeper/github-app', 'lockkeeper/a/b/C'] },
      'no provider credentials found under lockkeeper/',
    ],
    ['a mapping that is disabled', disabled('the LinesQueueUrl'), 'lines queue: the event source mapping is disabled'],
    [
      'a mapping of dead letters that is disabled',
      disabled('the ControlDeadLetterQueueUrl'),
      'dead letters of control: the event source mapping',
    ],
    [
      'a queue that nothing reads',
      { mappingState: async (url: string) => (url === 'the ControlQueueUrl' ? undefined : 'Enabled') },
      'has no event source mapping',
    ],
    [
      'a stack without a gate',
      withInstallation({ StateMachineArn: undefined, AlarmTopicArn: undefined }),
      'is missing the outputs StateMachineArn, AlarmTopicArn',
    ],
    [
      'a webhook secret that differs on GitHub',
      { app: githubOf({ deliveriesSince: async () => [delivery(401), delivery(202)] }) },
      'got 401',
    ],
    [
      'a webhook that GitHub does not reach',
      { app: githubOf({ deliveriesSince: async () => [delivery(0)] }) },
      'got no response',
    ],
    ['a schedule that was switched off', { scheduleState: async () => 'DISABLED' }, 'the schedule is disabled'],
    ['a schedule that is gone', { scheduleState: async () => undefined }, 'the schedule does not exist'],
  ] satisfies [string, Partial<Probes>, string][])('fails only one check for %s', async (_, overrides, says) => {
    const found = await missing(installed(overrides));
    expect(found).toHaveLength(1);
    expect(found[0]).toContain(says);
  });

  it.each([
    [
      'code that is not the one built here',
      withInstallation({ CodeHash: 'ffff000000000000' }),
      'the deployed code is ffff000000000000 and the local build is 00112233445566aa',
    ],
    [
      'an update that was rolled back',
      {
        cfnStack: async () => ({ status: 'UPDATE_ROLLBACK_COMPLETE', outputs, parameters: { Repositories: 'acme/*' } }),
      },
      'its last update failed and was undone',
    ],
    [
      'functions below their full size',
      {
        cfnStack: async () => ({
          status: 'CREATE_COMPLETE',
          outputs,
          parameters: { Repositories: 'acme/*', MaxFunctionMemory: '512' },
        }),
      },
      'at most 16 MiB packed',
    ],
    ['a topic without subscribers', { subscriptions: async () => 0 }, 'alarms notify no one'],
    [
      'an account that may run ten functions',
      { concurrency: async () => 10 },
      'the account may run 10 functions at once',
    ],
    [
      'deliveries that were lost and are over',
      { app: githubOf({ deliveriesSince: async () => [delivery(202), delivery(503)] }) },
      '1 of 2 failed in the last 24 hours',
    ],
    [
      'an owner who installed the App and is not served',
      { app: githubOf({ installations: async () => [installation, stranger] }) },
      'installed by beta, whose webhooks get a 403',
    ],
  ] satisfies [string, Partial<Probes>, string][])('warns about %s without failing', async (_, overrides, says) => {
    expect(await missing(installed(overrides))).toEqual([]);
    const found = await notes(installed(overrides));
    expect(found).toHaveLength(1);
    expect(found[0]).toContain(says);
  });

  it('fetches one day of deliveries, and accepts ids and * in the allow-list', async () => {
    const request: number[] = [];
    const deliveriesSince = async (moment: number) => {
      request.push(moment);
      return [];
    };
    const probes = installed({
      ...withList('*, 123456'),
      app: githubOf({ deliveriesSince, installations: async () => [stranger] }),
    });
    expect([await missing(probes), await notes(probes)]).toEqual([[], []]);
    expect(request).toEqual([now - 86_400_000, now - 86_400_000]);
  });

  it.each([
    ['no value', undefined, 'does not exist, or has no value'],
    ['no JSON', '-----BEGIN RSA PRIVATE KEY-----', 'it must be JSON with an "appId"'],
    ['no private key', '{"appId":1}', 'it must be JSON with a "privateKey"'],
    [
      'a key without its line ends',
      JSON.stringify({ appId: 1, privateKey: privateKey.replaceAll('\n', ' ') }),
      'check its line breaks',
    ],
    ['a key of another kind', JSON.stringify({ appId: 1, privateKey: ecKey }), 'is not an RSA key'],
  ])('does not call GitHub with an App secret that has %s', async (_, value, says) => {
    let request = false;
    const app = () => {
      request = true;
      return githubOf()({ appId: 1, privateKey });
    };
    const found = await missing(installed({ ...withSecret('lockkeeper/github-app', value), app }));
    expect(found).toHaveLength(2);
    expect(found[0]).toContain(says);
    expect(found[1]).toContain('not checked');
    expect(request).toBe(false);
  });

  it('continues after a check throws, and masks its error', async () => {
    const deny = async () => {
      throw new Error('not authorized with hunter2');
    };
    const findings = await check(
      installed({
        depth: deny,
        secret: deny,
        ping: deny,
        scheduleState: deny,
        subscriptions: deny,
        concurrency: deny,
        secretNames: deny,
        projects: deny,
      }),
    );
    expect(findings.filter(({ ok }) => ok).map(({ check }) => check)).toEqual([
      'stack',
      'version',
      'Repositories',
      'old IAM policies',
    ]);
    expect(findings.filter(({ ok }) => !ok)).toHaveLength(12);
    expect(JSON.stringify(findings)).not.toContain('hunter2');
  });

  it('never prints a secret value', async () => {
    const broken = Object.fromEntries(Object.keys(secrets).map((id) => [id, 'hunter3']));
    const findings = await check(installed({ secret: async (id) => ({ found: true, value: String(broken[id]) }) }));
    expect(findings.filter(({ ok }) => !ok)).toHaveLength(6);
    expect(JSON.stringify(findings)).not.toContain('hunter3');
    expect(JSON.stringify(await check(installed()))).not.toMatch(/webhook-secret-value|BEGIN RSA|aaaa|bbbb/);
  });
});

describe('the report', () => {
  const screen = { paint: painter(false), colour: false, width: 100 };

  it('prints each check, with a remedy for failures', () => {
    const result = doctorResult(installationReader('Lockkeeper'), [
      { check: 'stack', ok: true, says: 'there' },
      { check: 'schedule', ok: false, says: 'it is disabled', remedy: ['Enable it.'] },
    ]);
    expect(result.text(screen)).toBe(
      'ok       stack     there\nmissing  schedule  it is disabled\n                   Enable it.\n1 of 2 checks failed for installation Lockkeeper.\n',
    );
    expect(result).toMatchObject({
      exit: 1,
      problem: { code: 'STACK_INCOMPLETE' },
      document: { stack: 'Lockkeeper', checks: [{ ok: true }, { ok: false }] },
    });
  });

  it('exits with 0 when all checks pass', () => {
    const result = doctorResult(installationReader('Lockkeeper'), [{ check: 'stack', ok: true, says: 'there' }]);
    expect(result.exit).toBe(0);
    expect(result.problem).toBeUndefined();
    expect(result.text(screen)).toContain('All checks passed.');
    const noted = doctorResult(installationReader('Lockkeeper'), [
      { check: 'alarms', ok: true, says: 'nobody is told', remedy: ['Subscribe.'] },
    ]);
    expect(noted.exit).toBe(0);
    expect(noted.text(screen)).toBe(
      'note     alarms  nobody is told\n                 Subscribe.\nNo check failed, but see 1 note above.\n',
    );
  });
});

async function refused(): Promise<never> {
  throw new LockkeeperError({ code: 'PROVIDER_AUTH', message: 'GitHub refuses' });
}
