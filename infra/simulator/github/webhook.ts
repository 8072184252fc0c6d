import { iso } from '../kit/context.ts';
import { findOrThrow } from '../kit/edit.ts';
import { numeric } from '../kit/ids.ts';
import type { Json } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { appShape } from './app-shape.ts';
import { commonPayload } from './common-payload.ts';
import { repositoryOf } from './find-repository.ts';
import { checkRunPayload, checkSuitePayload, commentPayload, requestedActionPayload } from './interaction-payloads.ts';
import { issueShape, issuesOf } from './issues.ts';
import { mergeGroupPayload } from './merge-queue.ts';
import { pullShape } from './pulls.ts';
import { pushPayload } from './push-payload.ts';
import { inWebhook, repositoryShape } from './repository-shape.ts';
import type { Context } from './state.ts';

/** What GitHub would send: the event's name (`X-GitHub-Event`) and the body. */
export interface Webhook {
  readonly event: string;
  readonly payload: Json;
}

interface InRepository {
  /** `owner/name` or the number; may be left out while there is one repository. */
  readonly repository?: string;
}

interface OfPull extends InRepository {
  readonly number: number;
  /** Defaults to `kim`. */
  readonly sender?: string;
}

/** Input for each webhook type. Other fields come from the current state. */
export interface WebhookInput {
  'pull_request.opened': OfPull;
  'pull_request.reopened': OfPull;
  'pull_request.closed': OfPull;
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
  /** `after` defaults to the branch tip. Use `ref` for tags. */
  push: InRepository & {
    readonly branch?: string;
    readonly ref?: string;
    readonly before?: string;
    readonly after?: string;
    readonly deleted?: true;
    readonly sender?: string;
  };
  /** The check's number. */
  'check_run.rerequested': InRepository & { readonly id: number; readonly sender?: string };
  /** The check's number, and the identifier of the button. */
  'check_run.requested_action': InRepository & {
    readonly id: number;
    readonly identifier: string;
    readonly sender?: string;
  };
  'check_suite.rerequested': InRepository & { readonly sha: string; readonly sender?: string };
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

const builders: { [Kind in WebhookKind]: (input: WebhookInput[Kind], ctx: Context) => Webhook } = {
  'pull_request.opened': (input, ctx) => pullEvent(ctx, 'opened', input, {}),
  'pull_request.reopened': (input, ctx) => pullEvent(ctx, 'reopened', input, {}),
  'pull_request.closed': (input, ctx) => pullEvent(ctx, 'closed', input, {}),
  'pull_request.synchronize': (input, ctx) => pullEvent(ctx, 'synchronize', input, { before: input.before }),
  deployment_status: deploymentEvent,
  push: pushEvent,
  'check_run.rerequested': ({ id, sender = 'kim', repository }, ctx) => ({
    event: 'check_run',
    payload: checkRunPayload(ctx, repositoryOf(ctx, repository), id, sender),
  }),
  'check_run.requested_action': ({ id, identifier, sender = 'kim', repository }, ctx) => ({
    event: 'check_run',
    payload: requestedActionPayload(ctx, repositoryOf(ctx, repository), id, identifier, sender),
  }),
  'check_suite.rerequested': ({ sha, sender = 'kim', repository }, ctx) => ({
    event: 'check_suite',
    payload: checkSuitePayload(ctx, repositoryOf(ctx, repository), sha, sender),
  }),
  'issue_comment.created': ({ number, body, sender = 'kim', repository }, ctx) => ({
    event: 'issue_comment',
    payload: commentPayload(ctx, repositoryOf(ctx, repository), number, body, sender),
  }),
  'issues.edited': ({ from, ...input }, ctx) =>
    issueEvent(ctx, 'edited', input, from === undefined ? {} : { changes: { body: { from } } }),
  'issues.closed': (input, ctx) => issueEvent(ctx, 'closed', input, {}),
  'issues.deleted': (input, ctx) => issueEvent(ctx, 'deleted', input, {}),
  'merge_group.checks_requested': ({ branch, sha, repository }, ctx) => ({
    event: 'merge_group',
    payload: mergeGroupPayload(ctx, repositoryOf(ctx, repository), branch, sha),
  }),
  ping: pingEvent,
};

/** Builds a webhook from the current state. @throws NotFoundError */
export function webhookOf<Kind extends WebhookKind>(ctx: Context, kind: Kind, input: WebhookInput[Kind]): Webhook {
  return builders[kind](input, ctx);
}

function pullEvent(ctx: Context, action: string, input: OfPull, more: Json): Webhook {
  const repository = repositoryOf(ctx, input.repository);
  const pull = findOrThrow(
    `pull request ${input.number} in ${repository.owner}/${repository.name}`,
    repository.pulls,
    (each) => each.number === input.number,
  );
  const change = 'before' in more ? { ...more, after: pull.head } : more;
  const shown = pullInWebhook(pullShape(ctx.url, repository, pull));
  const payload = {
    action,
    number: pull.number,
    pull_request: shown,
    ...change,
    ...commonPayload(ctx, repository, input.sender ?? 'kim'),
  };
  return { event: 'pull_request', payload };
}

function issueEvent(
  ctx: Context,
  action: string,
  { number, repository: named, sender = 'kim' }: OfPull,
  more: Json,
): Webhook {
  const repository = repositoryOf(ctx, named);
  const issue = findOrThrow(
    `issue ${number} in ${repository.owner}/${repository.name}`,
    issuesOf(repository),
    (each) => each.number === number,
  );
  return {
    event: 'issues',
    payload: {
      action,
      issue: issueShape(ctx, repository, issue),
      ...more,
      ...commonPayload(ctx, repository, sender),
    },
  };
}

function pullInWebhook({ head, base, ...pull }: Json): Json {
  const side = (one: unknown): Json => {
    const { repo, ...rest } = one as { repo: Json | null };
    return { ...rest, repo: repo === null ? null : inWebhook(repo) };
  };
  return { ...pull, head: side(head), base: side(base) };
}

function pushEvent(input: WebhookInput['push'], ctx: Context): Webhook {
  const repository = repositoryOf(ctx, input.repository);
  const branch = input.branch ?? repository.defaultBranch;
  const after = input.deleted ? undefined : (input.after ?? repository.branches[branch]);
  const push = { ref: input.ref ?? `refs/heads/${branch}`, sender: input.sender ?? 'kim' };
  const moved = {
    ...(input.before === undefined ? {} : { before: input.before }),
    ...(after === undefined ? {} : { after }),
  };
  return { event: 'push', payload: pushPayload(ctx, repository, { ...push, ...moved }) };
}

function deploymentEvent(input: WebhookInput['deployment_status'], ctx: Context): Webhook {
  const repository = repositoryOf(ctx, input.repository);
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const creator = accountShape(ctx.url, 'vercel[bot]');
  const environment = input.environment ?? 'Preview';
  const id = numeric(ctx.source, 2_900_000_000);
  const statusId = numeric(ctx.source, 7_300_000_000);
  const url = `${api}/deployments/${id}`;
  const times = { created_at: iso(ctx.now), updated_at: iso(ctx.now) };
  const target = input.url ?? '';
  return {
    event: 'deployment_status',
    payload: {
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
    },
  };
}

function pingEvent(input: WebhookInput['ping'], ctx: Context): Webhook {
  const repository = repositoryOf(ctx, input.repository);
  const id = 512_340_987;
  const hooks = `${ctx.url}/repos/${repository.owner}/${repository.name}/hooks/${id}`;
  return {
    event: 'ping',
    payload: {
      zen: 'Keep it logically awesome.',
      hook_id: id,
      hook: {
        type: 'Repository',
        id,
        name: 'web',
        active: true,
        events: appShape(ctx)['events'],
        config: {
          content_type: 'json',
          url: 'https://lockkeeper.acme.example/github',
          insecure_ssl: '0',
          secret: '********',
        },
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
    },
  };
}
