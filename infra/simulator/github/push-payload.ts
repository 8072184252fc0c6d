import { createHash } from 'node:crypto';
import { epochSeconds } from '../../../shared/time/timestamps.ts';
import { iso } from '../kit/context.ts';
import type { Json } from '../kit/message.ts';
import { commonPayload } from './common-payload.ts';
import type { Commit, Context, Repository } from './state.ts';

const zeroSha = '0'.repeat(40);

export interface PushDetails {
  /** `refs/heads/<branch>` or `refs/tags/<tag>`. */
  readonly ref: string;
  /** Old and new commits. Omit `before` for a new ref and `after` for a deleted one. */
  readonly before?: string;
  readonly after?: string;
  readonly sender: string;
}

/** Builds a `push` payload, which uses epoch seconds and has two fields for the default branch. */
export function pushPayload(
  ctx: Context,
  repository: Repository,
  { ref, before = zeroSha, after = zeroSha, sender }: PushDetails,
): Json {
  const html = `https://github.com/${repository.owner}/${repository.name}`;
  const commit = repository.commits[after];
  const head = commit === undefined ? null : commitInPush(html, commit);
  const { repository: place, ...others } = commonPayload(ctx, repository, sender) as {
    repository: Json & { owner: Json };
  };
  const seconds = epochSeconds(repository.createdAt);
  return {
    ref,
    before,
    after,
    created: before === zeroSha,
    deleted: after === zeroSha,
    forced: false,
    base_ref: null,
    compare: `${html}/compare/${before.slice(0, 12)}...${after.slice(0, 12)}`,
    commits: head === null ? [] : [head],
    head_commit: head,
    pusher: { name: sender, email: `${sender}@acme.example` },
    repository: {
      ...place,
      owner: { ...place.owner, name: repository.owner, email: null },
      created_at: seconds,
      pushed_at: seconds,
      stargazers: 0,
      master_branch: repository.defaultBranch,
      organization: repository.owner,
    },
    ...others,
  };
}

function commitInPush(html: string, commit: Commit): Json {
  const person = { name: 'Kim', email: 'kim@acme.example', username: 'kim' };
  return {
    id: commit.sha,
    tree_id: createHash('sha1').update(JSON.stringify(commit.files)).digest('hex'),
    distinct: true,
    message: commit.message,
    timestamp: iso(commit.at),
    url: `${html}/commit/${commit.sha}`,
    author: person,
    committer: person,
    added: [],
    removed: [],
    modified: Object.keys(commit.files),
  };
}
