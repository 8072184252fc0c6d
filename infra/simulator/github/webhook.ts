import { iso } from '../kit/context.ts';
import { numeric } from '../kit/ids.ts';
import type { Json } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { appShape } from './app-shape.ts';
import { statusPayload } from './ci.ts';
import { commonPayload } from './common-payload.ts';
import { numbered, pullIn, repositoryOf } from './find-repository.ts';
import { checkSuiteShape, clickedCheckShape, commentPayload } from './interaction-payloads.ts';
import { issueShape, issuesOf } from './issues.ts';
import { mergeGroupShape, queueBot } from './merge-queue.ts';
import { labelShape, pullShape } from './pulls.ts';
import { type PushDetails, pushPayload } from './push-payload.ts';
import { inWebhook, repositoryShape } from './repository-shape.ts';
import type { Context, Repository } from './state.ts';

/** What GitHub would send: the event's name (`X-GitHub-Event`) and the body. */
export interface Webhook {
  readonly event: string;
  readonly payload: Json;
}

interface InRepository {
  /** `owner/name` or the number; may be left out while there is one repository. */
  readonly repository?: string;
}

interface ByUser extends InRepository {
  /** Defaults to `kim`. */
  readonly sender?: string;
}

type OfPull = ByUser & { readonly number: number };

/** Input for each webhook type. Other fields come from the current state. */
export interface WebhookInput {
  'pull_request.opened': OfPull;
  'pull_request.reopened': OfPull;
  'pull_request.closed': OfPull;
  'pull_request.labeled': OfPull & { readonly label: string };
  'pull_request.unlabeled': OfPull & { readonly label: string };
  'pull_request.ready_for_review': OfPull;
  'pull_request.converted_to_draft': OfPull;
  /** `from`: the base branch the pull request had. */
  'pull_request.edited': OfPull & { readonly from: string };
  /** `before`: the head the pull request had. */
  'pull_request.synchronize': OfPull & { readonly before: string };
  deployment_status: InRepository & {
    readonly sha: string;
    /** The deployment's ref; the SHA when absent, as Vercel sends it. */
    readonly ref?: string;
    readonly environment?: string;
    readonly state?: 'pending' | 'queued' | 'in_progress' | 'success' | 'failure' | 'error' | 'inactive';
    /** Where the deployment can be seen. */
    readonly url?: string;
  };
  push: InRepository & PushDetails;
  /** The results of the edits `github.check` and `github.status`. */
  'check_run.completed': InRepository & { readonly id: number };
  status: InRepository & { readonly id: number };
  /** The check's number. */
  'check_run.rerequested': ByUser & { readonly id: number };
  /** The check's number, and the identifier of the button. */
  'check_run.requested_action': ByUser & { readonly id: number; readonly identifier: string };
  'check_suite.completed': InRepository & { readonly sha: string };
  'check_suite.rerequested': ByUser & { readonly sha: string };
  /** Writes the comment, too. */
  'issue_comment.created': OfPull & { readonly body: string };
  /** `from` is the body before the edit. */
  'issues.edited': OfPull & { readonly from?: string };
  'issues.closed': OfPull;
  'issues.deleted': OfPull;
  'merge_group.checks_requested': InRepository & { readonly branch: string; readonly sha: string };
  ping: InRepository;
}

export type WebhookKind = keyof WebhookInput;

type Builder<Kind extends WebhookKind> = (input: WebhookInput[Kind], ctx: Context, repository: Repository) => Json;

/** A kind `<event>.<action>` builds only its own fields. Any other builds the whole payload. */
const builders: { [Kind in WebhookKind]: Builder<Kind> } = {
  'pull_request.opened': pullPayload,
  'pull_request.reopened': pullPayload,
  'pull_request.closed': pullPayload,
  'pull_request.labeled': labelPayload,
  'pull_request.unlabeled': labelPayload,
  'pull_request.ready_for_review': pullPayload,
  'pull_request.converted_to_draft': pullPayload,
  'pull_request.edited': (input, ctx, repository) => ({
    ...pullPayload(input, ctx, repository),
    changes: { base: { ref: { from: input.from }, sha: { from: repository.branches[input.from] ?? '' } } },
  }),
  'pull_request.synchronize': (input, ctx, repository) => ({
    ...pullPayload(input, ctx, repository),
    before: input.before,
    after: pullIn(repository, input.number).head,
  }),
  deployment_status: deploymentPayload,
  push: pushPayload,
  status: statusPayload,
  'check_run.completed': ({ id }, ctx, repository) => ({ check_run: clickedCheckShape(ctx, repository, id) }),
  'check_run.rerequested': ({ id }, ctx, repository) => ({ check_run: clickedCheckShape(ctx, repository, id) }),
  'check_run.requested_action': ({ id, identifier }, ctx, repository) => ({
    check_run: clickedCheckShape(ctx, repository, id),
    requested_action: { identifier },
  }),
  'check_suite.completed': ({ sha }, ctx, repository) => ({ check_suite: checkSuiteShape(ctx, repository, sha) }),
  'check_suite.rerequested': ({ sha }, ctx, repository) => ({ check_suite: checkSuiteShape(ctx, repository, sha) }),
  'issue_comment.created': ({ number, body, sender = 'kim' }, ctx, repository) =>
    commentPayload(ctx, repository, number, body, sender),
  'issues.edited': issuePayload,
  'issues.closed': issuePayload,
  'issues.deleted': issuePayload,
  'merge_group.checks_requested': ({ branch, sha }, ctx, repository) => ({
    merge_group: mergeGroupShape(ctx, repository, branch, sha),
  }),
  ping: pingPayload,
};

/** Builds a webhook from the current state. @throws NotFoundError */
export function webhookOf<Kind extends WebhookKind>(ctx: Context, kind: Kind, input: WebhookInput[Kind]): Webhook {
  const [event = kind, action] = kind.split('.');
  const repository = repositoryOf(ctx, input.repository);
  const payload = builders[kind](input, ctx, repository);
  if (action === undefined) return { event, payload };
  const sender = event === 'merge_group' ? queueBot : ((input as ByUser).sender ?? 'kim');
  return { event, payload: { action, ...payload, ...commonPayload(ctx, repository, sender) } };
}

function pullPayload({ number }: OfPull, ctx: Context, repository: Repository): Json {
  const { head, base, ...pull } = pullShape(ctx.url, repository, pullIn(repository, number));
  const side = (one: unknown): Json => {
    const { repo, ...rest } = one as { repo: Json | null };
    return { ...rest, repo: repo === null ? null : inWebhook(repo) };
  };
  return { number, pull_request: { ...pull, head: side(head), base: side(base) } };
}

function labelPayload(input: WebhookInput['pull_request.labeled'], ctx: Context, repository: Repository): Json {
  return { ...pullPayload(input, ctx, repository), label: labelShape(ctx.url, repository, input.label) };
}

function issuePayload({ number, from }: WebhookInput['issues.edited'], ctx: Context, repository: Repository): Json {
  const issue = issueShape(ctx, repository, numbered('issue', repository, issuesOf(repository), number));
  return from === undefined ? { issue } : { issue, changes: { body: { from } } };
}

function deploymentPayload(input: WebhookInput['deployment_status'], ctx: Context, repository: Repository): Json {
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const creator = accountShape(ctx.url, 'vercel[bot]');
  const { environment = 'Preview', url: target = '' } = input;
  const id = numeric(ctx.source, 2_900_000_000);
  const statusId = numeric(ctx.source, 7_300_000_000);
  const url = `${api}/deployments/${id}`;
  const times = { created_at: iso(ctx.now), updated_at: iso(ctx.now) };
  return {
    action: 'created',
    deployment_status: {
      url: `${url}/statuses/${statusId}`,
      id: statusId,
      node_id: nodeId('DES', statusId),
      state: input.state ?? 'success',
      creator,
      description: '',
      environment,
      target_url: target,
      ...times,
      deployment_url: url,
      repository_url: api,
      environment_url: target,
      log_url: target,
      performed_via_github_app: null,
    },
    deployment: {
      url,
      id,
      node_id: nodeId('DE', id),
      task: 'deploy',
      original_environment: environment,
      environment,
      description: null,
      ...times,
      statuses_url: `${url}/statuses`,
      repository_url: api,
      creator,
      sha: input.sha,
      ref: input.ref ?? input.sha,
      payload: {},
      transient_environment: false,
      production_environment: environment === 'Production',
      performed_via_github_app: null,
    },
    check_run: null,
    workflow: null,
    workflow_run: null,
    ...commonPayload(ctx, repository, 'vercel[bot]'),
  };
}

function pingPayload(_input: InRepository, ctx: Context, repository: Repository): Json {
  const id = 512_340_987;
  const hooks = `${ctx.url}/repos/${repository.owner}/${repository.name}/hooks/${id}`;
  const url = 'https://lockkeeper.acme.example/github';
  return {
    zen: 'Keep it logically awesome.',
    hook_id: id,
    hook: {
      type: 'Repository',
      id,
      name: 'web',
      active: true,
      events: appShape(ctx)['events'],
      config: { content_type: 'json', url, insecure_ssl: '0', secret: '********' },
      updated_at: iso(ctx.now),
      created_at: iso(ctx.now),
      url: hooks,
      test_url: `${hooks}/test`,
      ping_url: `${hooks}/pings`,
      deliveries_url: `${hooks}/deliveries`,
      last_response: { code: null, status: 'unused', message: null },
    },
    repository: inWebhook(repositoryShape(ctx.url, repository)),
    sender: accountShape(ctx.url, 'kim'),
  };
}
