import { z } from 'zod';
import { optIns, ruleActions, verdicts } from '../../model/config/rule.ts';
import { person, team } from './approvers.ts';
import { patternString } from './fields.ts';

/** With more required approvals, absent approvers would block releases. */
export const maxRequired = 10;
const maxRules = 200;

const oneOrList = <T extends z.ZodType>(one: T) => z.union([one, z.array(one).min(1)]).optional();

const globs = (example: string) =>
  oneOrList(
    patternString(
      /^[^\p{Cc}]{1,500}$/u,
      `expected one line of text, as in \`${example}\`; \`*\` is a wildcard`,
      example,
    ),
  );

const match = z
  .strictObject({
    line: globs('banner').describe('The id of the line.'),
    op: globs('neon.branch').describe('The line’s `<adapter>.<op>`, or its recipe’s `<provider>.<op>`.'),
    action: oneOrList(z.enum(ruleActions)).describe(
      `Any of ${ruleActions.map((one) => `\`${one}\``).join(', ')}. For \`deny\` and \`review\`, a replacement is also a \`delete\` and a \`create\`.`,
    ),
    type: globs('aws_iam_*').describe(
      'The type of a stack’s resource as its tool names it, the kind of a Kubernetes object, or else the line’s op.',
    ),
    address: globs('module.db.*').describe('The resource, as a plan shows it beside its verdict.'),
    path: globs('tags.*').describe(
      'An attribute that changes, or one that contains it. An `allow` rule must cover every changed attribute.',
    ),
    schema: oneOrList(z.enum(['loss'])).describe(
      'For `deny` and `review`: `loss` matches a line whose pending migrations drop a table or column, empty a table, or were not rehearsed.',
    ),
  })
  .meta({ id: 'ruleMatch' });

const rule = z
  .strictObject({
    name: patternString(
      /^[\p{L}\p{N}](?:[\p{L}\p{M}\p{N} ._:/'’–-]{0,78}[\p{L}\p{M}\p{N}.])?$/u,
      "a rule’s name must start with a letter or digit and have up to 80 letters, digits, spaces or `._:/'-`, as in `keep data`",
      'keep data',
    ).describe('Shown with each verdict. Must be unique in the environment.'),
    match: match.describe(
      'The effects that the rule is about. Every key must match. Each takes one value or a list, and `*` is a wildcard.',
    ),
    // biome-ignore lint/suspicious/noThenProperty: the policy's key. Its value is text, so no promise mistakes it.
    then: z.enum(verdicts).describe('`allow`, `review` or `deny`. The strictest of the matching rules wins.'),
    required: z
      .int()
      .min(1)
      .max(maxRequired)
      .optional()
      .describe('For `review`: how many of the rule’s approvers must approve. Default: 1.'),
    approvers: z
      .array(z.union([person, team]))
      .min(1)
      .optional()
      .describe('For `review`: the users and teams who must approve. Default: the environment’s approvers.'),
    including: z
      .array(z.enum(optIns))
      .min(1)
      .optional()
      .describe(
        'For `allow`: also covers a new or changed `secret` or `from` reference, an `adoption`, a `reconcile`, or a command or stack whose `code` changed. Default: none.',
      ),
  })
  .meta({ id: 'rule' });

export const rules = z.array(rule).max(maxRules);
