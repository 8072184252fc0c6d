import { z } from 'zod';
import { patternString } from './fields.ts';
import { principalPattern } from './principal.ts';

export const person = z
  .strictObject({
    github: patternString(
      /^[A-Za-z0-9][A-Za-z0-9_.-]{0,99}$/,
      'expected a user’s GitHub login without `@`, as in `ada`; bots are not allowed, and teams use `team: acme/releases`',
      'ada',
    ).describe('The approver’s GitHub login, or their user name on GitLab.'),
    aws: patternString(
      principalPattern,
      'expected the ARN of an IAM user, role or assumed-role session, as in `arn:aws:iam::111122223333:role/ada`; wildcards and root are not allowed',
      'arn:aws:iam::111122223333:role/ada',
    )
      .optional()
      .describe(
        'ARN of the IAM user, role or session that identifies this approver with `--installation`. In environments that list the approver, their GitHub account and access are not checked.',
      ),
    aws_name_enforced: z
      .boolean()
      .optional()
      .describe(
        'Declares that IAM lets only this approver use the session name in `aws`. Lockkeeper does not verify this. Default: `false`.',
      ),
    slack: patternString(
      /^[UW][A-Z0-9]{5,20}$/,
      'expected a Slack member id, as in `U024BE7LH`: copy it from the member’s profile',
      'U024BE7LH',
    )
      .optional()
      .describe('Slack member id. Required to approve or reject in Slack.'),
  })
  .meta({ id: 'approver' });

export const team = z
  .strictObject({
    team: patternString(
      /^[A-Za-z0-9][A-Za-z0-9-]{0,38}\/[a-z0-9_][a-z0-9_.-]{0,99}$/,
      'expected an organization and team slug, as in `acme/releases`',
      'acme/releases',
    ).describe(
      'A team in the repository’s organization, as `organization/slug`. Includes child teams. Membership must be active when the decision is evaluated.',
    ),
  })
  .meta({ id: 'team' });

export const slack = z
  .strictObject({
    channel: patternString(
      /^[CG][A-Z0-9]{5,20}$/,
      'expected a Slack channel id, as in `C024BE91L`: copy it from the channel details',
      'C024BE91L',
    ).describe('Id of the channel for approval requests.'),
    mention: patternString(/^S[A-Z0-9]{5,20}$/, 'expected a Slack user group id, as in `S0614TZR7`', 'S0614TZR7')
      .optional()
      .describe('Id of the user group to mention in approval requests. Default: none.'),
  })
  .meta({ id: 'slack' });
