import { epochSeconds } from '../../../shared/time/timestamps.ts';
import { iso } from '../kit/context.ts';
import type { Json } from '../kit/message.ts';
import { sha1 } from './commits.ts';
import { commonPayload } from './common-payload.ts';
import type { Commit, Context, Repository } from './state.ts';

const zeroSha = '0'.repeat(40);

export interface PushDetails {
  /** Defaults to the default branch. Use `ref` for tags. */
  readonly branch?: string;
  readonly ref?: string;
  /** The old commit. Omit it for a new ref. */
  readonly before?: string;
  /** Defaults to the branch tip. */
  readonly after?: string;
  readonly deleted?: true;
  readonly sender?: string;
}

/** Builds a `push` payload, which uses epoch seconds and has two fields for the default branch. */
export function pushPayload(push: PushDetails, ctx: Context, repository: Repository): Json {
  const { branch = repository.defaultBranch, ref = `refs/heads/${branch}`, before = zeroSha, sender = 'kim' } = push;
  const after = push.deleted ? zeroSha : (push.after ?? repository.branches[branch] ?? zeroSha);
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
    tree_id: sha1(JSON.stringify(commit.files)),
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
