import { defaultTools } from '../../shared/iac/stack-tools.ts';
import { policyFile } from '../../shared/policy/policy.ts';
import { readPolicy } from '../../shared/policy/read/read.ts';
import { defaultExpires, maxExpires } from '../../shared/policy/schema/environment.ts';
import { policyParts } from '../../shared/policy/schema/file.ts';
import { code, codes, generatedFrom, keyTable, page, table } from './markdown.ts';
import { privateHostsSection } from './private-hosts.ts';
import { typeOf } from './provider-lists.ts';

/** The tag after `yaml` tells the documentation tests that the example is a policy. */
const yaml = (text: string, kind = 'policy'): string => `\`\`\`yaml ${kind}\n${text.trim()}\n\`\`\``;

const defaultPolicy = yaml(`
version: 1
plans:
  - { name: main, path: release.plan.yaml }
events:
  pull_request: [preview]
  push: [production]
environments:
  preview: { protected: false, expires: ${defaultExpires} }
  production: { protected: true, expires: ${defaultExpires} }
`);

const fullExample = yaml(`
version: 1
installation: lockkeeper-shop
plans:
  - { name: shop, path: shop/release.plan.yaml }
  - name: billing
    path: services/billing/release.plan.yaml
    events: { push: [staging, production] }
environments:
  staging:
    protected: true
  production:
    approvers:
      - { github: ada, aws: "arn:aws:iam::111122223333:role/releases-ada", slack: U024BE7LH }
      - { github: grace }
      - { team: acme/releases }
    required: 2
    recheck: true
    expires: 8h
    slack: { channel: C024BE91L, mention: S0614TZR7 }
    secrets: ["env://DATABASE_URL", "env://STRIPE_*"]
    credentials: [VERCEL_TOKEN, NEON_API_KEY, CLERK_SECRET_KEY]
    read_credentials: { VERCEL_TOKEN: VERCEL_READ_TOKEN }
    providers:
      vercel: [{ project: storefront, team: acme }]
      neon: [{ project: calm-river-12345678 }]
      clerk: [{}]
    http_hosts: [status.example.com]
    lease_ttl: 30m
`);

/** The page shows the real parser's errors for this file. */
const invalidExample = `
version: 1
events:
  push: [prodution]
environments:
  production:
    aprovers: [{ github: ada }]
    expires: 30d
`.trim();

const problems = (): string =>
  readPolicy(invalidExample, 'lockkeeper.yaml')
    .problems.map(({ code: name, message, at }) => `${at?.file}:${at?.line}:${at?.column} ${name} ${message}`)
    .join('\n');

/** Generates `docs/reference/policy.md`. */
export function policyPage(): string {
  return page(
    generatedFrom('the policy schema'),
    '# The policy file',
    '`lockkeeper.yaml`, in the repository root, sets which events run which environments, who approves, and what lines may use. It is always read from the **default branch**, so a pull request cannot change its own policy. Local runs use the last fetched remote default branch, or the local one if there is no remote. Editors can use [`lockkeeper.schema.json`](../lockkeeper.schema.json).',
    `## Defaults\n\nThe file is optional, and only \`version\` is required. By default, secrets come from \`lockkeeper/<environment>/\`, no \`http\` hosts are allowed, any provider block is allowed, and users with \`maintain\` or \`admin\` approve.\n\n${defaultPolicy}`,
    'An invalid policy, a file misnamed `lockkeeper.yml` or an unreadable default branch is an error. The defaults do not apply then.',
    `## Example\n\n${fullExample}`,
    `## Top-level keys\n\n${keyTable(policyParts.file)}`,
    `## State\n\n${keyTable(policyParts.state)}\n\n\`init --ci\` and \`state init\` write this setting. See [State in PostgreSQL](state.md#the-repository).`,
    `## Plans\n\n${keyTable(policyParts.plan)}\n\n\`plans\` replaces the default \`main\` plan. Names and paths must be unique. A renamed plan keeps its resources. Those of a removed plan stay until you run \`destroy\`, \`resource forget\` or \`resource move\` with \`--plan <name>\`.`,
    `## Events\n\n${keyTable(policyParts.events)}\n\nA plan's \`events\` override the top-level ones per event; \`[]\` disables an event. Environments other than \`preview\` and \`production\` need a block under \`environments\`, even an empty one. Pull requests cannot run \`production\`, which would expose its secrets to unreviewed code. Pushes to non-default branches start nothing.`,
    `## Notifications\n\nKeys of each entry of \`notify\`:\n\n${keyTable(policyParts.notifyEntry)}\n\nSee [Send notifications](../guides/console.md#send-notifications).`,
    `## Environments\n\n${keyTable(policyParts.environment)}`,
    `### Approvers\n\n${keyTable(policyParts.approver)}\n\nA CLI approval is attributed by matching \`aws\` with the ARN from \`aws sts get-caller-identity\`:\n\n${principals}\n\nEach principal must map to one person throughout the file.`,
    sessionNames,
    channels,
    `### Counting approvals\n\nApprovers are counted by GitHub login across all channels. Eligibility is checked when a decision is processed and again before applying, so a user who has lost access no longer counts. One rejection ends the run. Without \`allow_self\`, authors can reject, but their approval [does not count for their own change](approvals.md#self-approval). A run that writes several protected environments needs approvers eligible in all of them, and the highest \`required\`. A local run needs only its user's approval.`,
    `### Recheck\n\nEach line's changes are always checked against the approved plan just before they are written. \`recheck\` also inspects all lines before the first write, and requests a new approval if the plan changed.`,
    `### Teams\n\n${keyTable(policyParts.team)}\n\nThe team must belong to the repository's organization. Its members do not count while GitHub is unavailable. To approve through AWS or Slack, a member needs an approver entry with \`aws\` or \`slack\` in some environment. That entry identifies them everywhere but grants rights only there.`,
    `### Credentials\n\nProvider credentials are read from \`lockkeeper/<environment>/<variable>\`. If \`credentials\` is set, only those listed are allowed. A variable named in a provider block (\`…_env\`) can be listed there or in \`secrets\`, as \`env://NAME\`.`,
    `### Leases\n\nA run locks its scope with a lease that it renews. After a crash, the scope is free once the lease expires. \`lockkeeper validate\` checks the five-minute minimum of \`lease_ttl\`. The installation also requires nine times its line timeout.`,
    `### Slack\n\n${keyTable(policyParts.slack)}`,
    `### Stacks\n\n${keyTable(policyParts.stacks)}\n\n[Stack lines](../guides/terraform.md) (${codes(defaultTools().map(({ op }) => typeOf(op)))}) execute code from the commit, so they require this block. The tool receives these settings and none of Lockkeeper's own environment.`,
    `### Google Cloud and Azure\n\nSee [keyless access](stacks.md#google-cloud-and-azure). \`google\`:\n\n${keyTable(policyParts.google)}\n\n\`azure\`:\n\n${keyTable(policyParts.azure)}`,
    `### Promotion\n\nKeys of \`after\`:\n\n${keyTable(policyParts.after)}\n\nSee [Promote releases](../guides/promotion.md).`,
    `### Previews\n\n${keyTable(policyParts.previews)}\n\nThese keys and a plan's \`paths\` apply on an installation and with state in PostgreSQL. A run with a local state folder ignores them. See [Previews](../guides/previews.md).`,
    `### Commands\n\n${keyTable(policyParts.commands)}\n\n[Command lines](../guides/commands.md) execute code from the commit, so they require this block. \`commands: {}\` uses the defaults.`,
    `### Drift\n\n${keyTable(policyParts.drift)}\n\nIgnore rules:\n\n${keyTable(policyParts.ignored)}`,
    `### Secrets\n\n\`env://NAME\` always resolves within the run's environment. \`doppler://\`, \`op://\`, \`vault://\`, \`infisical://\` and \`gcp-sm://\` references must be listed in \`secrets\`, as must \`aws-sm://\` and \`ssm://\` references outside \`lockkeeper/<environment>/\`. \`*\` matches zero or more characters. No entry grants access to Lockkeeper's own secrets or another environment's.`,
    `### Provider blocks\n\nA plan's provider block must contain every key and value of one listed block, recursively. Extra keys are allowed, so \`[{}]\` allows any block. Values are compared literally: list a project by both ID and name if plans use both.`,
    `### Hosts\n\nList the host of each \`base_url\`, \`token_url\` and \`request.url\`, with its port if non-default. There are no wildcards. A line whose host cannot be determined is refused.`,
    privateHostsSection(),
    `### Violations\n\nA violation ends the run with \`POLICY_DENIED\` before any secret is read. The message names the line and the list to change.`,
    `## Validation errors\n\n${yaml(invalidExample, 'mistaken-policy')}\n\nAll errors are reported together:\n\n\`\`\`text\n${problems()}\n\`\`\``,
    'An invalid policy blocks runs until it is fixed on the default branch. Previews of closed pull requests are still destroyed, unless their lines were protected when last applied and so need approval.',
    'Likely mistakes, such as an environment named `Production` or `protected: false` under `production`, produce the warning `POLICY_DOUBTFUL`.',
    `The file is one UTF-8 YAML 1.2 document of up to ${policyFile.maxBytes / 1024} KiB. Approval requests expire after at most ${code(maxExpires)}.`,
  );
}

const sessionNames = [
  '### Session names',
  'Whoever assumes a role chooses the session name, so it does not prove who they are. This affects sessions of a role that the file maps to several people, and federated users. `lockkeeper validate` warns about them. Where `required` is 2 or more they can reject, but not approve or withdraw. With `required: 1` they count, so anybody who can assume the role can approve their own run under another name. To avoid both, do one of these:',
  [
    '- Give each approver an IAM user or a role of their own. A role that the file maps to one person is taken to be theirs: let nobody else assume it.',
    '- Use IAM Identity Center. It sets the session names of its `AWSReservedSSO_` roles, and Lockkeeper trusts them.',
    '- Enforce the name, with an `sts:RoleSessionName` condition in the role’s trust policy or in your identity provider. Then set `aws_name_enforced: true` on each approver.',
  ].join('\n'),
].join('\n\n');

const channels = [
  '### Approval channels',
  table(
    ['Channel', 'Used by', 'Identified by'],
    [
      [code('aws'), code('lockkeeper approve <digest> --installation <name>'), 'AWS, from the request’s signature'],
      [code('comment'), `${code('/lockkeeper approve')} on the pull request`, 'GitHub’s API'],
      [
        code('console'),
        'a button in the [installation’s console](../guides/console.md#approve-hold-and-roll-back)',
        'GitHub’s sign-in',
      ],
      [code('dashboard'), 'a checkbox in the dashboard issue', 'GitHub’s edit history'],
      [code('slack'), 'a button in Slack', 'a request signed with the Slack signing secret'],
      [
        code('check'),
        'a button on the check run',
        'a webhook signed with the webhook secret; GitHub’s API cannot confirm it',
      ],
    ],
  ),
  'Without the key, every channel but `console` counts. With `approval_channels: [aws, comment]`, a stolen webhook or Slack secret cannot approve a plan. Approvals and rejections from other channels do not count, and new checks and Slack cards have no buttons for them. The current policy applies, also to decisions already recorded. A run that writes several protected environments accepts the channels that all of them allow. Break-glass approval needs `aws`. The key also limits holds and rollbacks, in an unprotected environment too. It applies to every [button of the console](events.md#buttons). It does not limit withdrawals, other commands, or local runs.',
].join('\n\n');

const principals = table(
  ['ARN', 'Matches'],
  [
    [code('arn:aws:iam::<account>:user/<name>'), 'that user'],
    [code('arn:aws:iam::<account>:role/<name>'), 'any session of that role'],
    [code('arn:aws:sts::<account>:assumed-role/<role>/<session>'), 'that one session'],
    [code('arn:aws:sts::<account>:federated-user/<name>'), 'that federated user'],
  ],
);
