/** Zod schema of `lockkeeper.yaml`. The JSON Schema and the reference page are generated from it. */

import { z } from 'zod';
import { approvalChannels } from '../model/config/policy.ts';
import { isCredentialName } from '../redact/credentials.ts';
import { durationMs, durationPattern, leasePattern } from './duration.ts';
import { principalPattern } from './principal.ts';

/** Default lifetime of an approval request. */
export const defaultExpires = '24h';
/** An older plan is unlikely to match the live state. */
export const maxExpires = '14d';
/** With more required approvals, absent approvers would block releases. */
export const maxRequired = 10;
/** Bounds how long a scope stays locked after a worker crashes. */
export const maxLease = '24h';
/** The schedule runs every 15 minutes, so scans cannot be more frequent. */
export const minScanInterval = '15m';
export const maxScanInterval = '30d';
export const defaultScanInterval = '24h';
/** Time limit for one run of an infrastructure tool. */
export const defaultTimeLimit = '1h';
export const maxTimeLimit = '7h';

const patternString = (pattern: RegExp, error: string, example: string) =>
  z
    .string()
    .regex(pattern, { error, abort: true })
    .meta({ examples: [example] });

const environmentName = patternString(
  /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/,
  'an environment name must start with a letter or digit and have up to 63 letters, digits, `.`, `_` or `-`, as in `staging`',
  'preview',
);

const events = z.strictObject({
  pull_request: z
    .array(environmentName)
    .optional()
    .meta({ description: 'Environments that a pull request applies to. Cannot include `production`. Default: `[preview]`.' }),
  push: z.array(environmentName).optional().meta({ description: 'Environments that a push to the default branch applies to. Default: `[production]`.' }),
});

const plan = z
  .strictObject({
    name: patternString(
      /^[a-z][a-z0-9_-]{0,39}$/,
      'a plan name must start with a letter and have up to 40 lower-case letters, digits, `_` or `-`, as in `billing`',
      'billing',
    ).meta({ description: 'Name shown in checks and comments. It is part of the ledger key, so a renamed plan starts with no managed resources.' }),
    path: patternString(
      /^(?!\/)(?!(?:.*\/)?\.{1,2}\/)(?!.*\/\/)[ -[\]-~\u00a1-\uffff]{1,250}\.ya?ml$/,
      'expected a `.yaml` or `.yml` path relative to the repository root, with `/` separators and no `.` or `..` segments',
      'services/billing/release.plan.yaml',
    ).meta({ description: 'Path of the plan file, relative to the repository root.' }),
    events: events.optional().meta({ description: 'Overrides the top-level `events` for this plan. Omitted events are inherited.' }),
  })
  .meta({ id: 'plan' });

const person = z
  .strictObject({
    github: patternString(
      /^[A-Za-z0-9][A-Za-z0-9_-]{0,99}$/,
      'expected a user’s GitHub login without `@`, as in `ada`; bots are not allowed, and teams use `team: acme/releases`',
      'ada',
    ).meta({ description: 'The approver’s GitHub login.' }),
    aws: patternString(
      principalPattern,
      'expected the ARN of an IAM user, role or assumed-role session, as in `arn:aws:iam::111122223333:role/ada`; wildcards and root are not allowed',
      'arn:aws:iam::111122223333:role/ada',
    )
      .optional()
      .meta({
        description:
          'ARN of the IAM user, role or session that identifies this approver with `--stack`. In environments that list the approver, their GitHub account and access are not checked.',
      }),
    aws_name_enforced: z
      .boolean()
      .optional()
      .meta({ description: 'Declares that IAM lets only this approver use the session name in `aws`. Lockkeeper does not verify this. Default: `false`.' }),
    slack: patternString(/^[UW][A-Z0-9]{5,20}$/, 'expected a Slack member id, as in `U024BE7LH`: copy it from the member’s profile', 'U024BE7LH')
      .optional()
      .meta({ description: 'Slack member id. Required to approve or reject in Slack.' }),
  })
  .meta({ id: 'approver' });

const team = z
  .strictObject({
    team: patternString(
      /^[A-Za-z0-9][A-Za-z0-9-]{0,38}\/[a-z0-9_][a-z0-9_.-]{0,99}$/,
      'expected an organization and team slug, as in `acme/releases`',
      'acme/releases',
    ).meta({
      description:
        'A team in the repository’s organization, as `organization/slug`. Includes child teams. Membership must be active when the decision is evaluated.',
    }),
  })
  .meta({ id: 'team' });

const durationHint = 'write a whole number and `m`, `h` or `d`, as in';
const expires = patternString(durationPattern, `${durationHint} \`24h\``, defaultExpires).refine(
  (text) => durationMs(text) <= durationMs(maxExpires),
  `an approval request must expire in \`${maxExpires}\` or less`,
);

const leaseTtl = patternString(leasePattern, 'write a whole number and `s`, `m`, `h` or `d`, as in `30m`', '30m').refine(
  (text) => durationMs(text) <= durationMs(maxLease),
  `the lease duration must be \`${maxLease}\` or less`,
);

const scan = patternString(durationPattern, `${durationHint} \`6h\``, '6h').refine(
  (text) => durationMs(text) >= durationMs(minScanInterval) && durationMs(text) <= durationMs(maxScanInterval),
  `the scan interval must be between \`${minScanInterval}\` and \`${maxScanInterval}\``,
);

const variable = patternString(/^[A-Za-z_][A-Za-z0-9_]*$/, 'expected a variable name, as in `NEON_API_KEY`', 'NEON_API_KEY');
const variableGlob = patternString(
  /^[A-Za-z_*][A-Za-z0-9_*]*$/,
  'expected a variable name without a scheme, as in `NEON_API_KEY`; `*` is a wildcard',
  'NEON_API_KEY',
);

const slack = z
  .strictObject({
    channel: patternString(/^[CG][A-Z0-9]{5,20}$/, 'expected a Slack channel id, as in `C024BE91L`: copy it from the channel details', 'C024BE91L').meta({
      description: 'Id of the channel for approval requests.',
    }),
    mention: patternString(/^S[A-Z0-9]{5,20}$/, 'expected a Slack user group id, as in `S0614TZR7`', 'S0614TZR7')
      .optional()
      .meta({ description: 'Id of the user group to mention in approval requests. Default: none.' }),
  })
  .meta({ id: 'slack' });

const ignored = z
  .strictObject({
    line: z.string().min(1).optional().meta({ description: 'Line id. Default: all lines.' }),
    resource: z.string().min(1).optional().meta({ description: 'Resource name as shown in a plan, or its key. Default: all resources.' }),
    path: z.string().min(1).optional().meta({
      description:
        'Attribute path, including everything below it. No wildcards. Repairing other drift on the resource also resets this attribute. Default: the whole resource, including its deletion.',
    }),
    reason: patternString(/^(?=.*\S).{1,500}$/su, 'give a reason for ignoring this drift, in at most 500 characters', 'marketing changes it').meta({
      description: 'Why this drift is ignored.',
    }),
  })
  .meta({ id: 'ignored' });

/** `<type>#<path>`, in the same syntax as `lockkeeper drift ingest --show`. */
const attribute = patternString(
  /^(?:\*|[^\s#\p{Cc}]+#(?:[^\s.[\]"#]+|\[(?:\d{1,9}|"(?:[^"\\]|\\.)*")\])(?:\.[^\s.[\]"#]+|\[(?:\*|\d{1,9}|"(?:[^"\\]|\\.)*")\])*)$/u,
  'expected `<type>#<path>`, as in `aws_instance#tags.Name`, or `*` for all non-sensitive values',
  'aws_instance#tags.Name',
);

const drift = z
  .strictObject({
    enabled: z.boolean().optional().meta({ description: 'Enables scheduled scans. Default: `false`.' }),
    schedule: scan
      .optional()
      .meta({ description: `Scan interval, from \`${minScanInterval}\` to \`${maxScanInterval}\`. Default: \`${defaultScanInterval}\`.` }),
    lines: z.array(z.string().min(1)).min(1).optional().meta({
      description: 'Lines to scan, along with their dependencies. Default: all.',
    }),
    notify: z.boolean().optional().meta({ description: 'Sends a notification for new drift. Default: `true`.' }),
    ignore: z
      .array(ignored)
      .optional()
      .meta({ description: 'Drift that plans, applies and scans ignore. Each rule needs a `reason` and at least one of `line`, `resource` and `path`.' }),
    show: z.array(attribute).optional().meta({
      description:
        'Attributes whose values appear in the terminal, comments, checks, Slack and drift reports, as `<type>#<path>`. Includes everything below the path. `*` is a wildcard, as in `aws_*#tags` or `aws_security_group#ingress[*].cidr_blocks`; `"*"` alone shows every non-sensitive Terraform, OpenTofu and Pulumi value. For other lines, use the exact op, as in `vercel.env#values.BANNER`; drift in that value can then be absorbed. Values that are marked sensitive, are known secrets or are named like secrets stay hidden. Default: none, because tools do not mark every secret.',
    }),
  })
  .meta({ id: 'drift' });

const secretGlob = patternString(
  /^(?:env:\/\/[A-Za-z_*][A-Za-z0-9_*]*|(?:aws-sm|ssm|doppler|op):\/\/[^\s\p{Cc}](?:[^\p{Cc}]*[^\s\p{Cc}])?)$/u,
  'expected an `env://`, `aws-sm://`, `ssm://`, `doppler://` or `op://` address, as in `env://STRIPE_*`; `*` is a wildcard',
  'env://STRIPE_*',
);

const secretAddress = patternString(
  /^(?:env:\/\/[A-Za-z_][A-Za-z0-9_]*|(?:aws-sm|ssm|doppler|op):\/\/[^\s\p{Cc}](?:[^\p{Cc}]*[^\s\p{Cc}])?)$/u,
  'expected a secret address, as in `env://STATE_PASSWORD`',
  'env://STATE_PASSWORD',
);

const host = patternString(
  /^(?=.{1,253}(?::|$))[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*(?::[1-9]\d{0,4})?$/,
  'expected a lower-case host and any non-default port, as in `api.example.com`; no scheme, path or wildcard',
  'api.example.com',
);

const blockValue: z.ZodType = z
  .union([
    z.string(),
    z.number(),
    z.boolean(),
    z.array(z.lazy(() => blockValue)),
    z.record(
      z.string(),
      z.lazy(() => blockValue),
    ),
  ])
  .meta({ id: 'blockValue', description: 'A value that the plan’s provider block must match. Maps in the plan may have additional keys.' });

const role = patternString(
  /^arn:aws[a-z-]*:iam::\d{12}:role\/[\w+=,.@/-]{1,512}$/,
  'expected the ARN of an IAM role, as in `arn:aws:iam::111122223333:role/lockkeeper-stack-plan`',
  'arn:aws:iam::111122223333:role/lockkeeper-stack-plan',
);

const timeLimit = patternString(durationPattern, `${durationHint} \`1h\``, defaultTimeLimit).refine(
  (text) => durationMs(text) <= durationMs(maxTimeLimit),
  `the time limit must be \`${maxTimeLimit}\` or less`,
);

/** The tool job sets these variables itself. */
const reservedVariables: ReadonlySet<string> = new Set(['PATH', 'HOME', 'TMPDIR']);
const toolVariable = variable.refine((name) => !reservedVariables.has(name), 'this variable is reserved for the tool job: remove it');

const stacks = z
  .strictObject({
    plan_role: role.optional().meta({
      description: 'IAM role assumed for plans, for up to one hour. Grant only read access and state locking. Default: no AWS access.',
    }),
    apply_role: role.optional().meta({ description: 'IAM role assumed for applies, for up to one hour. Default: no AWS access.' }),
    env: z
      .record(toolVariable, z.string())
      .optional()
      .meta({ description: 'Plaintext environment variables for the tool. It receives only these, `secrets` and the role’s credentials.' })
      .superRefine((env = {}, context) => {
        for (const name of Object.keys(env).filter(isCredentialName))
          context.addIssue({ code: 'custom', path: [name], message: 'this variable looks like a secret: put its address under `secrets` instead' });
      }),
    secrets: z.record(toolVariable, secretAddress).optional().meta({
      description: 'Maps the tool’s environment variables to secret addresses, such as `env://NAME`. Values are read when the run is prepared.',
    }),
    time_limit: timeLimit.optional().meta({
      description: `Time limit for one tool run, up to \`${maxTimeLimit}\`. With a role, the tool is interrupted after at most 50 minutes so that it can save its state before the credentials expire. Default: \`${defaultTimeLimit}\`.`,
    }),
  })
  .meta({ id: 'stacks' });

const environment = z
  .strictObject({
    protected: z
      .boolean()
      .optional()
      .meta({ description: 'Requires approval before changes are applied. `production` is always protected. Default: `false`.' }),
    approvers: z
      .array(z.union([person, team]))
      .min(1)
      .optional()
      .meta({ description: 'Users and teams who may approve or reject. Default: anyone with `maintain` or `admin` on the repository.' }),
    required: z
      .int()
      .min(1)
      .max(maxRequired)
      .optional()
      .meta({
        description: `Number of approvals required, up to ${maxRequired}. One rejection always ends the run. Default: 1.`,
      }),
    approval_channels: z
      .array(z.enum(approvalChannels))
      .min(1)
      .optional()
      .meta({ description: 'Channels that may approve or reject: any of `aws`, `check`, `comment`, `dashboard`, `slack`. Default: all.' }),
    allow_self: z.boolean().optional().meta({ description: 'Lets the commit’s author and the user who triggered the run approve it. Default: `false`.' }),
    recheck: z.boolean().optional().meta({
      description: 'Checks every line against the live state again after approval, before any is applied. Default: the value of `ci_only`.',
    }),
    ci_only: z.boolean().optional().meta({
      description:
        'Declares that runs come from CI and are cheap to repeat. Turns on `recheck` by default and does not restrict who may run. Default: `false`.',
    }),
    expires: expires.optional().meta({
      description: `Lifetime of an approval request, up to \`${maxExpires}\`. A run that changes several protected environments makes one request with the shortest lifetime. Default: \`${defaultExpires}\`.`,
    }),
    secrets: z.array(secretGlob).optional().meta({
      description:
        'Secret addresses that lines may use. `*` is a wildcard and `[]` allows none. Default: all `env://` names, and AWS secrets and parameters under `lockkeeper/<environment>/`.',
    }),
    credentials: z.array(variableGlob).optional().meta({
      description: 'Credential variables that lines may use. `*` is a wildcard and `[]` allows none. Default: those of every adapter that `providers` allows.',
    }),
    read_credentials: z.record(variable, variable).optional().meta({
      description:
        'Maps a credential variable to the name of a read-only secret in this environment. A pull request’s preview of this environment uses only these. The secret must not be named after a credential variable, because that secret has write access.',
    }),
    providers: z
      .record(z.string().min(1), z.array(z.record(z.string(), blockValue)).min(1))
      .optional()
      .meta({ description: 'Allowed provider blocks for each adapter. If set, unlisted adapters are denied. Default: no restriction.' }),
    http_hosts: z.array(host).optional().meta({
      description:
        'Hosts that `http` lines may call. They must resolve to public addresses. Credentials named in the provider block count as `secrets`. Default: none.',
    }),
    slack: slack.optional().meta({ description: 'Where to post approval requests in Slack. Default: not posted.' }),
    lease_ttl: leaseTtl.optional().meta({
      description: `How long a run’s lease lasts without renewal, up to \`${maxLease}\`. Must be at least five minutes and nine times the installation’s line timeout. Default: the installation’s setting.`,
    }),
    drift: drift.optional().meta({
      description: 'Drift scans of resources applied from the default branch. Scheduled scans need an installation. Locally, run `lockkeeper drift`.',
    }),
    plan_on_pull_request: z.boolean().optional().meta({
      description:
        'Lets a pull request’s preview of this environment call `http` hosts, run `verify` requests and run infrastructure tools with `stacks.plan_role`. It gets no secrets. Default: `false`.',
    }),
    stacks: stacks.optional().meta({
      description: 'Enables Terraform, OpenTofu and Pulumi lines, which execute code from the commit. Default: disabled.',
    }),
  })
  .meta({ id: 'environment' });

export const defaultLabel = 'lockkeeper';
export const defaultTitle = 'Lockkeeper dashboard';

const dashboard = z
  .strictObject({
    enabled: z.boolean().optional().meta({ description: 'Enables the dashboard issue. Default: `true` if any environment sets `drift.enabled`.' }),
    label: patternString(
      /^(?! )[ -+\--~]{1,50}(?<! )$/,
      'a label must have 1 to 50 characters, with no comma and no leading or trailing space, as in `lockkeeper`',
      defaultLabel,
    )
      .optional()
      .meta({ description: `Label used to find the issue. Default: \`${defaultLabel}\`.` }),
    title: patternString(/^(?! )[^\p{Cc}\p{Cf}]{1,200}(?<! )$/u, 'a title must have 1 to 200 characters, with no leading or trailing space', defaultTitle)
      .optional()
      .meta({ description: `Title of the issue. Default: \`${defaultTitle}\`.` }),
    pictures: patternString(
      /^https:\/\/[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?(?::[1-9]\d{0,4})?(?:\/[A-Za-z0-9._~-]+)*\/?$/,
      'expected a public `https://` URL without a query, as in `https://pictures.example.com/lockkeeper`',
      'https://pictures.example.com/lockkeeper',
    )
      .optional()
      .meta({ description: 'Public base URL of the header images. Default: a text-only header.' }),
  })
  .meta({ id: 'dashboard' });

export const policySchema = z.strictObject({
  version: z.literal(1).meta({ description: 'Format version. Must be `1`.' }),
  stack: patternString(
    /^[A-Za-z][A-Za-z0-9-]{0,127}$/,
    'a CloudFormation stack name must start with a letter and have up to 128 letters, digits or `-`, as in `lockkeeper`',
    'lockkeeper',
  )
    .optional()
    .meta({
      description: 'CloudFormation stack name of the installation that manages this repository. If set, the CLI refuses to keep a separate local ledger.',
    }),
  plans: z.array(plan).min(1).optional().meta({ description: 'Plan files. Default: one plan named `main` at `release.plan.yaml`.' }),
  events: events.optional().meta({ description: 'Environments that each event applies to. A plan can override this.' }),
  checks: z
    .literal('always')
    .optional()
    .meta({ description: '`always` publishes a check even without a plan file, so that it can be a required check. Default: only with a plan file.' }),
  exclude_bots: z
    .union([z.boolean(), z.array(patternString(/^[A-Za-z0-9][\w-]{0,99}(?:\[bot\])?$/, 'expected a bot’s GitHub login, as in `dependabot`', 'dependabot'))])
    .optional()
    .meta({
      description:
        'Skips pull requests from bots and gives them neutral checks. `true` covers all GitHub Apps. A list names Apps or machine users, as in `[dependabot, renovate]`. Default: `false`.',
    }),
  dashboard: dashboard.optional().meta({ description: 'The GitHub issue that shows applied changes, pending changes and drift.' }),
  environments: z.record(environmentName, environment).optional().meta({ description: 'Settings for each environment, by name.' }),
});

export type PolicyContent = z.infer<typeof policySchema>;

/** Sections of the generated reference page. */
export const policyParts = { file: policySchema, plan, events, environment, approver: person, team, slack, drift, ignored, stacks, dashboard } as const;
