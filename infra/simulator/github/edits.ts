import { z } from 'zod';
import { editsOf, findOrThrow, takeOut } from '../kit/edit.ts';
import { numeric } from '../kit/ids.ts';
import { ciEdits } from './ci.ts';
import { addComment } from './comments.ts';
import { makeCommit, resolve } from './commits.ts';
import { numbered, pullIn, repositoryEdit, repositoryOf } from './find-repository.ts';
import { editBody, issuesOf, nextNumber } from './issues.ts';
import { mergeMethods, mergeWith } from './merge-methods.ts';
import { mergeQueueEdits } from './merge-queue.ts';
import { signInEdits } from './sign-in-edits.ts';
import type { Context, Issue, PullRequest, Repository } from './state.ts';

const edit = editsOf<Context>();
const repository = z.string().optional();
const fork = z.strictObject({ owner: z.string(), name: z.string() });
const files = z.record(z.string(), z.string().nullable()).default({});
const commitSha = z.string().regex(/^[0-9a-f]{40}$/);

/** Simulated user actions on GitHub. */
export const githubEdits = {
  ...mergeQueueEdits,
  ...ciEdits,
  ...signInEdits,
  /**
   * Pushes a commit and updates the branch's open pull requests. A new or forced branch starts at `from`, by default the default branch.
   * `files` maps paths to content; null deletes a file.
   */
  'github.push': repositoryEdit(
    {
      branch: z.string(),
      files,
      message: z.string().default('Change the storefront'),
      from: z.string().optional(),
      force: z.boolean().default(false),
      /** Author and committer logins. Default: kim. Null means an email address with no account. */
      author: z.string().nullable().optional(),
      committer: z.string().nullable().optional(),
      sha: commitSha.optional(),
    },
    (input, place, ctx) => {
      const before = place.branches[input.branch];
      const ground = input.force || before === undefined ? (input.from ?? place.defaultBranch) : before;
      const made = makeCommit(ctx, resolve(place, ground), input.files, input.message, input.sha);
      const by = {
        ...(input.author !== undefined && { author: input.author }),
        ...(input.committer !== undefined && { committer: input.committer }),
      };
      const commit = { ...made, ...by };
      place.commits[commit.sha] = commit;
      place.branches[input.branch] = commit.sha;
      const own = place.pulls.filter((pull) => pull.fork === undefined);
      moveHeads(ctx, own, input.branch, commit.sha, input.force);
      ctx.announce({ repositoryId: place.id, branch: input.branch, sha: commit.sha });
      return { sha: commit.sha, before };
    },
  ),
  /** Force-pushes an existing commit to a branch. */
  'github.reset': repositoryEdit({ branch: z.string(), sha: commitSha }, ({ branch, sha }, place, ctx) => {
    place.branches[branch] = sha;
    moveHeads(ctx, place.pulls, branch, sha, true);
  }),
  /** Pushes to a fork. The commit is visible only through a pull request, and Vercel does not build it automatically. */
  'github.forkPush': repositoryEdit(
    { fork, branch: z.string(), files, message: z.string().default('Propose a change') },
    (input, place, ctx) => {
      const pulls = place.pulls.filter((pull) => pull.fork?.owner === input.fork.owner);
      const former = pulls.find((pull) => pull.open && pull.branch === input.branch)?.head;
      const commit = makeCommit(ctx, resolve(place, former ?? place.defaultBranch), input.files, input.message);
      place.commits[commit.sha] = commit;
      moveHeads(ctx, pulls, input.branch, commit.sha);
      return { sha: commit.sha, before: former };
    },
  ),
  'github.deleteBranch': repositoryEdit({ branch: z.string() }, (input, place) => {
    delete place.branches[input.branch];
  }),
  'github.rename': repositoryEdit({ owner: z.string().optional(), name: z.string().optional() }, (input, place) => {
    place.formerNames = [...(place.formerNames ?? []), `${place.owner}/${place.name}`];
    place.owner = input.owner ?? place.owner;
    place.name = input.name ?? place.name;
    return { id: place.id };
  }),
  /** Makes a branch the default, creating it at the former default's tip if needed. With `rename`, the former one is gone. */
  'github.defaultBranch': repositoryEdit({ branch: z.string(), rename: z.boolean().default(false) }, (input, place) => {
    place.branches[input.branch] ??= place.branches[place.defaultBranch] as string;
    if (input.rename) delete place.branches[place.defaultBranch];
    place.defaultBranch = input.branch;
  }),
  /** Opens a pull request. With `fork`, `sha` is the head commit. */
  'github.open': repositoryEdit(
    {
      branch: z.string(),
      base: z.string().optional(),
      title: z.string().optional(),
      author: z.string().optional(),
      labels: z.array(z.string()).optional(),
      draft: z.boolean().optional(),
      fork: fork.optional(),
      sha: z.string().optional(),
    },
    (input, place, ctx) => {
      const isHead = (sha: string): boolean => sha === (input.sha ?? place.branches[input.branch]);
      const head = findOrThrow(`commit ${input.sha ?? input.branch}`, Object.keys(place.commits), isHead);
      const at = ctx.moment();
      const pull: PullRequest = {
        id: numeric(ctx.source, 2_100_000_000),
        number: nextNumber(place),
        title: input.title ?? `Change ${input.branch}`,
        base: input.base ?? place.defaultBranch,
        branch: input.branch,
        head,
        open: true,
        merged: false,
        author: input.author,
        ...(input.labels && { labels: input.labels }),
        ...(input.draft && { draft: true }),
        fork: input.fork === undefined ? undefined : { id: numeric(ctx.source, 810_000_000), ...input.fork },
        createdAt: at,
        updatedAt: at,
        closedAt: undefined,
      };
      place.pulls.push(pull);
      return { number: pull.number, sha: head };
    },
  ),
  /** Replaces a pull request's labels, draft state or base branch. */
  'github.editPull': repositoryEdit(
    {
      number: z.int(),
      labels: z.array(z.string()).optional(),
      draft: z.boolean().optional(),
      base: z.string().optional(),
    },
    ({ number, labels, draft, base }, place, ctx) => {
      const changes = { ...(labels && { labels }), ...(draft !== undefined && { draft }), ...(base && { base }) };
      if (base) addEvent(pullIn(place, number), 'base_ref_changed');
      Object.assign(pullIn(place, number), changes, { updatedAt: ctx.moment() });
    },
  ),
  /** Backdates a pull request or a delivery's attempts. */
  'github.age': edit(
    z.strictObject({ repository, minutes: z.number(), pull: z.int().optional(), delivery: z.string().optional() }),
    (input, ctx) => {
      const at = ctx.now - input.minutes * 60_000;
      if (input.pull !== undefined) pullIn(repositoryOf(ctx, input.repository), input.pull).updatedAt = at;
      const { state } = ctx;
      state.deliveries = (state.deliveries ?? []).map((each) =>
        each.guid === input.delivery ? { ...each, at } : each,
      );
    },
  ),
  'github.close': repositoryEdit({ number: z.int(), merged: z.boolean().default(false) }, (input, place, ctx) => {
    const pull = pullIn(place, input.number);
    pull.open = false;
    pull.merged = input.merged;
    pull.closedAt = ctx.moment();
    pull.updatedAt = pull.closedAt;
    return { sha: pull.head };
  }),
  /** Squashes a pull request into its base as one commit, and closes it. */
  'github.merge': repositoryEdit({ number: z.int(), author: z.string().optional() }, (input, place, ctx) => {
    const pull = pullIn(place, input.number);
    const before = resolve(place, pull.base);
    const changes = {
      ...Object.fromEntries(Object.keys(before?.files ?? {}).map((path) => [path, null])),
      ...place.commits[pull.head]?.files,
    };
    const made = makeCommit(ctx, before, changes, `${pull.title} (#${pull.number})`);
    const commit = { ...made, ...(input.author === undefined ? {} : { author: input.author }) };
    place.commits[commit.sha] = commit;
    place.branches[pull.base] = commit.sha;
    const at = ctx.moment();
    const mergedAs = { commit: commit.sha, base: before?.sha ?? '' };
    Object.assign(pull, { open: false, merged: true, closedAt: at, updatedAt: at, mergedAs });
    ctx.announce({ repositoryId: place.id, branch: pull.base, sha: commit.sha });
    return { sha: commit.sha, before: before?.sha };
  }),
  /** Merges with one of GitHub's buttons. Unlike `github.merge`, it keeps what the base gained meanwhile. */
  'github.pressMerge': repositoryEdit(
    { number: z.int(), method: z.enum(mergeMethods), by: z.string().default('kim') },
    ({ number, method, by }, place, ctx) => {
      const pull = Object.assign(pullIn(place, number), { mergedBy: by });
      const before = place.branches[pull.base] ?? '';
      const commits = mergeWith(ctx, place, pull, method);
      for (const commit of commits) place.commits[commit.sha] = commit;
      const [sha, at] = [commits.at(-1)?.sha ?? before, ctx.moment()];
      place.branches[pull.base] = sha;
      const mergedAs = { commit: sha, base: before };
      Object.assign(pull, { open: false, merged: true, closedAt: at, updatedAt: at, mergedAs });
      ctx.announce({ repositoryId: place.id, branch: pull.base, sha });
      return { sha, before };
    },
  ),
  'github.reopen': repositoryEdit({ number: z.int() }, (input, place, ctx) => {
    const pull = pullIn(place, input.number);
    pull.open = true;
    addEvent(pull, 'reopened');
    pull.closedAt = undefined;
    pull.updatedAt = ctx.moment();
    return { sha: pull.head };
  }),
  'github.comment': repositoryEdit(
    { number: z.int(), body: z.string(), author: z.string().default('kim') },
    ({ number, body, author }, place, ctx) => ({
      id: addComment(ctx, place, pullIn(place, number).number, body, author).id,
    }),
  ),
  'github.deleteComment': repositoryEdit({ id: z.int() }, (input, place) => {
    const comment = findOrThrow(`comment ${input.id}`, place.comments, (each) => each.id === input.id);
    takeOut(place.comments, comment);
  }),
  /** Replaces an issue's body, or checks (`tick`) or unchecks (`untick`) a matching checkbox. Uses CRLF, as browsers do. Returns the previous body. */
  'github.editIssue': repositoryEdit(
    {
      number: z.int(),
      author: z.string().default('kim'),
      body: z.string().optional(),
      tick: z.string().optional(),
      untick: z.string().optional(),
    },
    ({ number, author, body, tick, untick }, place, ctx) => {
      const issue = issueIn(place, number);
      const from = issue.body;
      const lines = from.replaceAll('\r\n', '\n').split('\n');
      const isBox = (at: number): boolean => Boolean(lines[at]?.startsWith('- [ ]') && lines[at].includes(tick ?? ''));
      const ticked = tick === undefined ? -1 : findOrThrow(`box with ${tick}`, [...lines.keys()], isBox);
      const edited = lines.map((line, at) => {
        if (at === ticked) return line.replace('- [ ]', '- [x]');
        return untick !== undefined && line.includes(untick) ? line.replace('- [x]', '- [ ]') : line;
      });
      editBody(ctx, issue, body ?? edited.join('\r\n'), author);
      return { from };
    },
  ),
  'github.closeIssue': repositoryEdit({ number: z.int() }, (input, place, ctx) => {
    Object.assign(issueIn(place, input.number), { open: false, updatedAt: ctx.moment() });
  }),
  /** Deletes an issue, or moves it to another repository. */
  'github.removeIssue': repositoryEdit({ number: z.int() }, (input, place) => {
    issueIn(place, input.number).gone = true;
  }),
  /** Turns issues off, or on. */
  'github.issues': repositoryEdit({ on: z.boolean() }, (input, place) => {
    if (input.on) delete place.issuesOff;
    else place.issuesOff = true;
  }),
  /** Sets a user's repository role. Null removes access. */
  'github.role': repositoryEdit({ login: z.string(), role: z.string().nullable() }, (input, place) => {
    const { [input.login.toLowerCase()]: _former, ...others } = place.people ?? {};
    place.people = input.role === null ? others : { ...others, [input.login.toLowerCase()]: input.role };
  }),
  /** Sets team membership, creating the team if needed. Null removes the member. */
  'github.team': edit(
    z.strictObject({
      organization: z.string().optional(),
      team: z.string(),
      parent: z.string().optional(),
      login: z.string(),
      state: z.enum(['active', 'pending']).nullable(),
    }),
    ({ team: slug, parent, login, state, ...input }, ctx) => {
      const organization = input.organization ?? repositoryOf(ctx, undefined).owner;
      ctx.state.teams ??= [];
      const { teams } = ctx.state;
      const known = teams.find((team) => team.organization === organization && team.slug === slug);
      const team = known ?? { organization, slug, ...(parent !== undefined && { parent }), members: {} };
      if (known === undefined) teams.push(team);
      const { [login.toLowerCase()]: _former, ...others } = team.members;
      team.members = state === null ? others : { ...others, [login.toLowerCase()]: state };
    },
  ),
  /** Sets the App's webhook URL. */
  'github.hook': edit(z.strictObject({ url: z.string() }), (input, ctx) => {
    ctx.state.hook = input;
  }),
  'github.install': repositoryEdit({ installed: z.boolean() }, (input, place) => {
    place.installed = input.installed;
  }),
} as const;

function moveHeads(ctx: Context, pulls: readonly PullRequest[], branch: string, sha: string, force = false): void {
  for (const pull of pulls) {
    if (!pull.open || pull.branch !== branch) continue;
    pull.head = sha;
    if (force) addEvent(pull, 'head_ref_force_pushed');
    pull.updatedAt = ctx.moment();
  }
}

function addEvent(pull: PullRequest, event: string): void {
  pull.events = [...(pull.events ?? []), event];
}

function issueIn(place: Repository, number: number): Issue {
  const issues = issuesOf(place).filter(({ gone }) => !gone);
  return numbered('issue', place, issues, number);
}
