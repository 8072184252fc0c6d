/**
 * The fields we read from GitHub's webhook payloads: https://docs.github.com/en/webhooks/webhook-events-and-payloads.
 * Uses zod/mini to keep the webhook function's cold start short.
 */
import * as z from 'zod/mini';

const name = z.string().check(z.minLength(1), z.maxLength(512));
const sha = z.string().check(z.regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/));
const id = z.int().check(z.positive());

const commonFields = {
  repository: z.object({ id, name, owner: z.object({ login: name }), default_branch: name }),
  sender: z.object({ login: name, type: name }),
};

export const pullRequestActions = [
  'opened',
  'reopened',
  'synchronize',
  'closed',
  'edited',
  'labeled',
  'unlabeled',
  'ready_for_review',
  'converted_to_draft',
] as const;

export const pullRequestPayload = z.object({
  action: z.enum(pullRequestActions),
  pull_request: z.object({
    number: id,
    /** `repo` is null when the fork was deleted. */
    head: z.object({ sha, ref: name, repo: z.nullable(z.object({ id })) }),
    base: z.object({ repo: z.object({ id }) }),
  }),
  /** For `labeled` and `unlabeled`. GitHub may leave it out if the label was deleted. */
  label: z.nullish(z.object({ name })),
  /** For `edited`: `base` is present if the base branch changed. */
  changes: z.optional(z.object({ base: z.optional(z.unknown()) })),
  ...commonFields,
});

export const deploymentStatusPayload = z.object({
  action: z.literal('created'),
  deployment: z.object({ sha, environment: z.string().check(z.maxLength(512)), task: z.optional(z.unknown()) }),
  deployment_status: z.object({
    state: z.string().check(z.maxLength(64)),
    target_url: z.optional(z.nullable(z.string())),
  }),
  ...commonFields,
});

/** `ref` is `refs/heads/<branch>` or `refs/tags/<tag>`. `after` is all zeros if the ref was deleted. */
export const pushPayload = z.object({ ref: name, after: sha, deleted: z.boolean(), ...commonFields });

/** Sent to the app that created the check. `external_id` is empty if the app set none. `requested_action` identifies the clicked button. */
export const checkRunPayload = z.object({
  action: z.enum(['rerequested', 'requested_action']),
  check_run: z.object({ id, head_sha: sha, external_id: z.nullish(z.string().check(z.maxLength(512))) }),
  requested_action: z.optional(z.object({ identifier: z.string().check(z.maxLength(64)) })),
  ...commonFields,
});

export const completedCheckPayload = z.object({
  check_run: z.object({ name: z.string(), head_sha: sha }),
  repository: z.object({ id }),
});

export const completedSuitePayload = z.object({
  check_suite: z.object({ head_sha: sha }),
  repository: z.object({ id }),
});

export const statusPayload = z.object({ sha, context: z.string(), state: z.string(), repository: z.object({ id }) });

export const checkSuitePayload = z.object({
  action: z.literal('rerequested'),
  check_suite: z.object({ head_sha: sha }),
  ...commonFields,
});

/** A merge queue asks for checks on its temporary commit. `head_ref` is `refs/heads/gh-readonly-queue/<base>/pr-<number>-<sha>`. */
export const mergeGroupPayload = z.object({
  action: z.literal('checks_requested'),
  merge_group: z.object({ head_sha: sha, head_ref: name }),
  ...commonFields,
});

/** A comment on an issue or a pull request: the latter has `pull_request`. */
export const issueCommentPayload = z.object({
  action: z.enum(['created', 'edited']),
  issue: z.object({ number: id, pull_request: z.nullish(z.object({})) }),
  comment: z.object({ id, body: z.string() }),
  /** The previous body, if the body was edited. */
  changes: z.optional(z.object({ body: z.optional(z.object({ from: z.string() })) })),
  ...commonFields,
});

/** The author and the start of the body identify the dashboard issue. An empty body is null. */
export const issuesPayload = z.object({
  action: z.enum(['edited', 'closed', 'deleted', 'transferred', 'unlabeled']),
  issue: z.object({ number: id, body: z.nullish(z.string()), user: z.nullish(z.object({ login: name, type: name })) }),
  /** The previous body, if the body was edited. */
  changes: z.optional(z.object({ body: z.optional(z.object({ from: z.string() })) })),
  ...commonFields,
});

export type CommonPayload = Pick<z.infer<typeof pushPayload>, 'repository' | 'sender'>;
