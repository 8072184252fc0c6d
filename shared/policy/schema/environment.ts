import { z } from 'zod';
import { approvalChannels } from '../../model/config/policy.ts';
import { rollbackMaySchema } from '../../plan/rollback-may-schema.ts';
import { after } from './after.ts';
import { person, slack, team } from './approvers.ts';
import { commands } from './commands.ts';
import { conftest } from './conftest.ts';
import { drift } from './drift.ts';
import { durationHint, durationMs, durationPattern, leasePattern, patternString, variable } from './fields.ts';
import { previews } from './previews.ts';
import { privateHosts } from './private-hosts.ts';
import { maxRequired, rules } from './rules.ts';
import { role, secretAddress, stacks } from './stacks.ts';
import { waitFor, waitForTimeout } from './wait-for.ts';
import { windows } from './windows.ts';

const aws = z
  .strictObject({
    plan_role: role.describe('IAM role that signs every read. Grant it no write.'),
    apply_role: role.describe('IAM role that signs every write.'),
  })
  .meta({ id: 'aws' });

/** Default lifetime of an approval request. */
export const defaultExpires = '24h';
/** An older plan is unlikely to match the live state. */
export const maxExpires = '14d';
/** Bounds how long a scope stays locked after a worker crashes. */
const maxLease = '24h';
const expires = patternString(durationPattern, `${durationHint} \`24h\``, defaultExpires).refine(
  (text) => durationMs(text) <= durationMs(maxExpires),
  `an approval request must expire in \`${maxExpires}\` or less`,
);

const leaseTtl = patternString(
  leasePattern,
  'write a whole number and `s`, `m`, `h` or `d`, as in `30m`',
  '30m',
).refine((text) => durationMs(text) <= durationMs(maxLease), `the lease duration must be \`${maxLease}\` or less`);
const variableGlob = patternString(
  /^[A-Za-z_*][A-Za-z0-9_*]*$/,
  'expected a variable name without a scheme, as in `NEON_API_KEY`; `*` is a wildcard',
  'NEON_API_KEY',
);

const secretGlob = patternString(
  /^(?:env:\/\/[A-Za-z_*][A-Za-z0-9_*]*|(?!env:)[a-z][a-z0-9+.-]{0,19}:\/\/[^\s\p{Cc}](?:[^\p{Cc}]*[^\s\p{Cc}])?)$/u,
  'expected an `env://`, `aws-sm://`, `ssm://`, `doppler://`, `op://`, `vault://`, `infisical://` or `gcp-sm://` address, as in `env://STRIPE_*`; `*` is a wildcard',
  'env://STRIPE_*',
);

const host = patternString(
  /^(?=.{1,253}(?::|$))[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*(?::[1-9]\d{0,4})?$/,
  'expected a lower-case host and any non-default port, as in `api.example.com`; no scheme, path or wildcard',
  'api.example.com',
);

const githubEnvironment = patternString(
  /^[^\s\p{Cc}](?:[^\p{Cc}]{0,253}[^\s\p{Cc}])?$/u,
  'expected the name of a GitHub environment, of up to 255 characters',
  'production-database',
).describe('The environment’s name on GitHub.');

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
  .meta({
    id: 'blockValue',
    description: 'A value that the plan’s provider block must match. Maps in the plan may have additional keys.',
  });

export const environment = z
  .strictObject({
    protected: z
      .boolean()
      .optional()
      .describe('Requires approval before changes are applied. `production` is always protected. Default: `false`.'),
    approvers: z
      .array(z.union([person, team]))
      .min(1)
      .optional()
      .describe(
        'Users and teams who may approve or reject. Default: anyone with `maintain` or `admin` on the repository.',
      ),
    required: z
      .int()
      .min(1)
      .max(maxRequired)
      .optional()
      .describe(`Number of approvals required, up to ${maxRequired}. One rejection always ends the run. Default: 1.`),
    rules: rules
      .optional()
      .describe(
        'Rules that read the plan, and allow it, deny it or name its reviewers. Only for protected environments. Default: every change needs approval.',
      ),
    conftest: conftest
      .optional()
      .describe(
        'Runs Conftest on each plan: `deny` denies it and `warn` asks for review. Only for protected environments. Default: off.',
      ),
    approval_channels: z
      .array(z.enum(approvalChannels))
      .min(1)
      .optional()
      .describe(
        'Channels that may approve, reject, hold and roll back: any of `aws`, `check`, `comment`, `console`, `dashboard`, `slack`. Default: all but `console`.',
      ),
    allow_self: z
      .boolean()
      .optional()
      .describe('Lets the commit’s author and the user who triggered the run approve it. Default: `false`.'),
    recheck: z
      .boolean()
      .optional()
      .describe(
        'Checks every line against the live state again after approval, before any is applied. Default: the value of `ci_only`.',
      ),
    ci_only: z
      .boolean()
      .optional()
      .describe(
        'Declares that runs come from CI and are cheap to repeat. Turns on `recheck` by default and does not restrict who may run. Default: `false`.',
      ),
    expires: expires
      .optional()
      .describe(
        `Lifetime of an approval request, up to \`${maxExpires}\`. A run that changes several protected environments makes one request with the shortest lifetime. Default: \`${defaultExpires}\`.`,
      ),
    windows: windows
      .optional()
      .describe('When changes may start. Outside these times, a run waits and then applies. Default: at any time.'),
    after: after.optional().describe('Lets in only commits that have passed another environment. Default: no order.'),
    wait_for: waitFor,
    wait_for_timeout: waitForTimeout,
    secrets: z
      .array(secretGlob)
      .optional()
      .describe(
        'Secret addresses that lines may use. `*` is a wildcard and `[]` allows none. Default: all `env://` names, and AWS secrets and parameters under `lockkeeper/<environment>/`.',
      ),
    credentials: z
      .array(variableGlob)
      .optional()
      .describe(
        'Credential variables that lines may use. `*` is a wildcard and `[]` allows none. Default: those of every adapter that `providers` allows.',
      ),
    read_credentials: z
      .record(variable, variable)
      .optional()
      .describe(
        'Maps a credential variable to the name of a read-only secret in this environment. A pull request’s preview of this environment uses only these. The secret must not be named after a credential variable, because that secret has write access.',
      ),
    read_secrets: z
      .record(secretAddress, secretAddress)
      .optional()
      .describe(
        'Maps a secret of a line or of `stacks.secrets` to the read-only secret that merge previews get in its place. Anyone who can push a branch can read the latter. Default: none.',
      ),
    providers: z
      .record(z.string().min(1), z.array(z.record(z.string(), blockValue)).min(1))
      .optional()
      .describe(
        'Allowed provider blocks for each adapter. If set, unlisted adapters are denied. Default: no restriction.',
      ),
    http_hosts: z
      .array(host)
      .optional()
      .describe(
        'Hosts that `http` lines may call. They must resolve to public addresses. Credentials named in the provider block count as `secrets`. Default: none.',
      ),
    private_hosts: privateHosts
      .optional()
      .describe(
        'Hosts on a private network that local and CI runs may call, each with its addresses and certificate authority. Default: none.',
      ),
    slack: slack
      .optional()
      .describe(
        'Where to post approval requests and failed releases in Slack. Default: failed releases go to production’s channel, and requests are not posted.',
      ),
    github_deployments: z
      .union([z.boolean(), z.strictObject({ environment: githubEnvironment })])
      .optional()
      .describe(
        'Records releases and previews as [GitHub deployments](events.md#github-deployments). `{ environment: <name> }` records them under another name. Needs an installation. Default: `false`.',
      ),
    lease_ttl: leaseTtl
      .optional()
      .describe(
        `How long a run’s lease lasts without renewal, up to \`${maxLease}\`. Must be at least five minutes and nine times the installation’s line timeout. Default: the installation’s setting.`,
      ),
    previews: previews
      .optional()
      .describe(
        'Which pull requests get a preview, how many and for how long. Only for unprotected environments. Default: every pull request, until it closes.',
      ),
    drift: drift
      .optional()
      .describe(
        'Drift scans of resources applied from the default branch. Scheduled scans need an installation. Locally, use the `drift` command.',
      ),
    plan_on_pull_request: z
      .literal([true, false, 'ci'])
      .optional()
      .describe(
        'Lets a pull request’s preview of this environment call `http` hosts, read AWS, run `verify` requests and run infrastructure tools with `stacks.plan_role`. It gets no secrets but `read_secrets`. With `ci`, generated workflows also get a job for it. Default: `false`.',
      ),
    solo_rollback: z
      .boolean()
      .optional()
      .describe(
        'One approver may approve a rollback alone, even their own, unless it names lines with `--include`. Default: `false`.',
      ),
    rollback_may: rollbackMaySchema
      .optional()
      .describe(
        '`{ replace, delete }`: the [addresses that a rollback may replace or delete](../guides/terraform.md#let-a-stack-roll-back) in any stack, besides those that its line declares. Default: none.',
      ),
    approve_on_pull_request: z
      .boolean()
      .optional()
      .describe(
        'Lets approvers decide on a pull request’s merge preview, and keeps a request’s decisions across merges that leave its changes the same. See [Review once](../guides/approvals.md#approve-on-the-pull-request). Default: `false`.',
      ),
    stacks: stacks
      .optional()
      .describe('Enables stack lines such as `terraform.root`, which execute code from the commit. Default: disabled.'),
    aws: aws
      .optional()
      .describe(
        '`{ plan_role, apply_role }`: the IAM roles that sign the reads and writes of [AWS lines](../guides/providers.md#aws). Default: those of `stacks`.',
      ),
    commands: commands
      .optional()
      .describe('Enables `command.run` lines, which execute code from the commit. Default: disabled.'),
  })
  .meta({ id: 'environment' });
