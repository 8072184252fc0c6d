/** Zod schema of `lockkeeper.yaml`. The JSON Schema and the reference page are generated from it. */

import { z } from 'zod';
import { after } from './after.ts';
import { person, slack, team } from './approvers.ts';
import { azure, google } from './clouds.ts';
import { commands } from './commands.ts';
import { drift, ignored } from './drift.ts';
import { environment } from './environment.ts';
import { environmentName, patternString } from './fields.ts';
import { notify, notifyEntry } from './notify.ts';
import { previews } from './previews.ts';
import { privateHost } from './private-hosts.ts';
import { stacks } from './stacks.ts';
import { state } from './state.ts';

const events = z.strictObject({
  pull_request: z
    .array(environmentName)
    .optional()
    .describe('Environments that a pull request applies to. Cannot include `production`. Default: `[preview]`.'),
  push: z
    .array(environmentName)
    .optional()
    .describe(
      'Environments that a push to the default branch applies to. ' +
        'Default: `production`, and those that its `after` leads to.',
    ),
});

export const planNamePattern = /^[a-z][a-z0-9_-]{0,39}$/;

const plan = z
  .strictObject({
    name: patternString(
      planNamePattern,
      'a plan name must start with a letter and have up to 40 lower-case letters, digits, `_` or `-`, as in `billing`',
      'billing',
    ).describe('Name shown in checks and comments. The plan’s state is stored under it.'),
    path: patternString(
      /^(?!\/)(?!(?:.*\/)?\.{1,2}\/)(?!.*\/\/)[ -[\]-~\u00a1-\uffff]{1,250}\.ya?ml$/,
      'expected a `.yaml` or `.yml` path relative to the repository root, with `/` separators and no `.` or `..` segments',
      'services/billing/release.plan.yaml',
    ).describe('Path of the plan file, relative to the repository root.'),
    paths: z
      .array(
        z
          .string()
          .min(1)
          .max(250)
          .meta({ examples: ['apps/billing'] }),
      )
      .min(1)
      .optional()
      .describe(
        'Files and folders that concern the plan, relative to the repository root. A pull request that changes none of them, nor the plan file, gets no preview. `*` and `**` are wildcards, and a leading `!` excludes. Default: every pull request gets one.',
      ),
    events: events.optional().describe('Overrides the top-level `events` for this plan. Omitted events are inherited.'),
  })
  .meta({ id: 'plan' });

export const defaultLabel = 'lockkeeper';
export const defaultTitle = 'Lockkeeper dashboard';

const dashboard = z
  .strictObject({
    enabled: z
      .boolean()
      .optional()
      .describe('Enables the dashboard issue. Default: `true` if any environment sets `drift.enabled`.'),
    label: patternString(
      /^(?! )[ -+\--~]{1,50}(?<! )$/,
      'a label must have 1 to 50 characters, with no comma and no leading or trailing space, as in `lockkeeper`',
      defaultLabel,
    )
      .optional()
      .describe(`Label used to find the issue. Default: \`${defaultLabel}\`.`),
    title: patternString(
      /^(?! )[^\p{Cc}\p{Cf}]{1,200}(?<! )$/u,
      'a title must have 1 to 200 characters, with no leading or trailing space',
      defaultTitle,
    )
      .optional()
      .describe(`Title of the issue. Default: \`${defaultTitle}\`.`),
    pictures: patternString(
      /^https:\/\/[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?(?::[1-9]\d{0,4})?(?:\/[A-Za-z0-9._~-]+)*\/?$/,
      'expected a public `https://` URL without a query, as in `https://pictures.example.com/lockkeeper`',
      'https://pictures.example.com/lockkeeper',
    )
      .optional()
      .describe('Public base URL of the header images. Default: a text-only header.'),
  })
  .meta({ id: 'dashboard' });

const installationName = patternString(
  /^[A-Za-z][A-Za-z0-9-]{0,127}$/,
  'an installation’s name must start with a letter and have up to 128 letters, digits or `-`, as in `lockkeeper`',
  'lockkeeper',
);

export const policySchema = z.strictObject({
  version: z.literal(1).describe('Format version. Must be `1`.'),
  installation: installationName
    .optional()
    .describe(
      'The installation that manages this repository, by the name of its CloudFormation stack. If set, the CLI refuses to keep a separate local ledger.',
    ),
  stack: installationName.optional().describe('Alias of `installation`.'),
  state: state
    .optional()
    .describe(
      'Says that the state is in PostgreSQL. If set, neither a clone nor an installation starts a second ledger. `installation` takes precedence.',
    ),
  plans: z.array(plan).min(1).optional().describe('Plan files. Default: one plan named `main` at `release.plan.yaml`.'),
  events: events.optional().describe('Environments that each event applies to. A plan can override this.'),
  checks: z
    .literal('always')
    .optional()
    .describe(
      '`always` publishes a check even without a plan file, so that it can be a required check. Default: only with a plan file.',
    ),
  exclude_bots: z
    .union([
      z.boolean(),
      z.array(
        patternString(
          /^[A-Za-z0-9][\w-]{0,99}(?:\[bot\])?$/,
          'expected a bot’s GitHub login, as in `dependabot`',
          'dependabot',
        ),
      ),
    ])
    .optional()
    .describe(
      'Skips pull requests from bots and gives them neutral checks. `true` covers all GitHub Apps. A list names Apps or machine users, as in `[dependabot, renovate]`. Default: `false`.',
    ),
  dashboard: dashboard.optional().describe('The GitHub issue that shows applied changes, pending changes and drift.'),
  notify: notify
    .optional()
    .describe('Sends approval requests, releases, failures and drift to chat services and webhooks.'),
  environments: z.record(environmentName, environment).optional().describe('Settings for each environment, by name.'),
});

export type PolicyContent = z.infer<typeof policySchema>;

/** Sections of the generated reference page. */
export const policyParts = {
  file: policySchema,
  state,
  plan,
  events,
  environment,
  approver: person,
  team,
  slack,
  after,
  previews,
  privateHost,
  drift,
  ignored,
  stacks,
  google,
  azure,
  commands,
  dashboard,
  notifyEntry,
} as const;
