/** Replies to `/lockkeeper` comments. They never repeat the comment's free text, except as a hold's reason. */

import { type CommentCommand, noDigest, type Unclear } from '../../../events/comments/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import type { Run } from '../../model/run/run.ts';
import { commitName } from '../text/commit-text.ts';
import { approvalPage, type ConsolePage, consolePage, type InConsole, linked } from '../text/console-page.ts';
import { code, message, prose } from '../text/escape.ts';
import type { Comment } from './comment.ts';

/** A run, named by its id or by its plan's digest. */
interface NamedRun {
  readonly id: string;
  readonly run: Pick<Run, 'plan' | 'environment' | 'commit' | 'branch'> & Partial<Pick<Run, 'settings'>>;
}

/** What a command that lacks its argument could name. */
export interface Choices {
  readonly of: 'digest' | 'run';
  readonly items: readonly NamedRun[];
}

/** The marker allows one reply per key. */
export function renderReply(key: string, texts: readonly string[]): Comment {
  const marker = `<!-- lockkeeper: answer to ${key} -->`;
  return { marker, body: `${marker}\n${texts.join('\n')}` };
}

/** The verb and its main argument, such as `approve 3f2a9c81e4d0`. */
export function commandName(command: CommentCommand): string {
  if (command.hotfix) return 'hotfix';
  if (command.rollback) return command.rollback.flags?.dryRun ? 'rollback --dry-run' : 'rollback';
  if (command.hold) return command.hold.verb;
  if (command.answered?.digest === noDigest) return command.answered.verdict;
  const { answered, runCommand, lineCommand, handover, prune, release, unclear } = command;
  if (lineCommand?.others) return ['apply', lineCommand.line, ...lineCommand.others].join(' --recreate ');
  const verb =
    answered?.verdict ??
    (runCommand ?? lineCommand ?? handover ?? release ?? unclear)?.verb ??
    (prune ? 'prune' : 'retry');
  const argument =
    answered?.digest ??
    runCommand?.of ??
    (lineCommand ?? handover ?? prune)?.line ??
    ((handover ?? prune)?.all && '--all');
  return argument ? `${verb} ${argument}` : verb;
}

const help = `Start a new comment with \`/lockkeeper\` and one of these:

| Command | Effect |
|---|---|
| \`approve DIGEST\` | Approves a plan |
| \`reject DIGEST REASON\` | Rejects a plan and records the reason |
| \`withdraw DIGEST\` | Takes back your approval or rejection |
| \`hold REASON\` | Stops this commit and later ones, also during a soak, until approvers decide |
| \`unhold\` | Votes to lift the holds |
| \`hotfix REASON\`, \`hotfix RUN REASON\` | Skips the promotion order and release windows. \`--skip order\` or \`--skip window\` skips only one. |
| \`retry\`, \`retry RUN\` | Retries every failed plan, or one run |
| \`plan\` | Plans the merge again, and updates the comment |
| \`plan --only LINE\`, \`apply --only LINE\` | Plans or releases some lines and what they depend on |
| \`apply --only LINE --target ADDRESS\` | Releases part of one stack. \`--replace ADDRESS\` replaces a resource. |
| \`rollback --env NAME\` | Takes back the latest release, if it brought this pull request. \`--to COMMIT\` or a tag returns to any earlier one. Also takes \`--dry-run\`, \`--reason "TEXT"\`, \`--plan\`, \`--include LINE\`, \`--exclude LINE\` and \`--reconcile\`. |
| \`cancel RUN\` | Stops a run |
| \`undo RUN\` | Deletes what a run created. \`--restore\` also restores what it changed. |
| \`prune\`, \`prune LINE\`, \`prune --all\` | Lists the resources that left the plan, or deletes them |
| \`adopt LINE\` | Takes over existing resources |
| \`reconcile LINE\` | Overwrites a change made outside Lockkeeper |
| \`accept LINE until DATE REASON\` | Leaves such a change in place for a while |
| \`recreate LINE\` | Deletes a line’s resources and creates them again. For several lines, use \`apply --recreate LINE --recreate LINE\`. |
| \`confirm LINE\` | Marks a manual step as done |
| \`forget LINE\`, \`move LINE --to PLAN\` | Stops managing this pull request’s resources, or hands them to another plan |
| \`help\` | Shows this list |

\`--plan\` and \`--env\` narrow a bare \`retry\`, \`hold\`, \`unhold\`, \`hotfix\`, \`prune\` and the commands that name a line. On a merged pull request, all of those but \`forget\` and \`move\` act on the default branch.
`;

const explanations: Readonly<Record<Exclude<Unclear['why'], 'help'>, string>> = {
  verb: 'Lockkeeper has no such command.',
  argument: 'It needs a line id.',
  flag: 'It has a flag that is unknown, repeated or lacks its value.',
  text: 'The text after it could change its meaning. Post one command per comment, with remarks on the lines below it.',
  place: 'To run it, put it at the very start of a new comment, outside any code block.',
  issue: 'Commands work on pull requests, not on issues.',
  edited: 'Lockkeeper does not act on edits. Post the command as a new comment.',
};

const holdInstead = 'To stop a merged commit that is soaking or waiting, comment `/lockkeeper hold REASON`.';

export function unclearText(author: string, { why, verb }: Unclear, choices?: Choices, at?: InConsole): string {
  if (why === 'help') return help;
  const head = `⛔ ${prose(author)}’s ${verb === undefined ? 'command' : code(verb)} was not accepted.`;
  const stop = choices && (verb === 'reject' || verb === 'cancel') ? `\n\n${holdInstead}` : '';
  const reason = choices ? choicesText(choices, at) + stop : explanations[why];
  return `${head}\n\n**USAGE**: ${reason}\n\n<details><summary>Commands</summary>\n\n${help}\n</details>\n`;
}

function choicesText({ of, items }: Choices, at: InConsole | undefined): string {
  const pageOf = (id: string) => (of === 'digest' ? approvalPage(at, id) : consolePage(at, id));
  const needs = of === 'digest' ? 'It needs a plan digest, at least the first 12 digits' : 'It needs a run id';
  if (items.length > 0) return `${needs}. Post it again with one of these:\n\n${runList(items, pageOf)}`;
  return `${needs}, but this pull request and the default branch have no ${of === 'digest' ? 'plan waiting for approval' : 'run that it applies to'}.`;
}

const runList = (runs: readonly NamedRun[], pageOf: (id: string) => ConsolePage | undefined): string =>
  runs
    .map(
      ({ id, run }) =>
        `- ${linked(code(id.slice(0, 12)), pageOf(id))}: plan ${code(run.plan.name)} in ${code(run.environment)}, commit ${prose(commitName(run.commit, run.settings?.commits))}`,
    )
    .join('\n');

export const editedText = (author: string): string =>
  `⛔ ${prose(author)}’s edited comment was not accepted. ${explanations.edited}\n`;

export const onlyFirstText =
  'Lockkeeper read only the first command and its first argument. Post each other one as a new comment.\n';

/** @param texts plain sentences on what `hold` or `unhold` did. */
export function holdReplyText({ sender, comment }: InboundEventOf<'issue_comment'>, texts: readonly string[]): string {
  const items = texts.map((text) => `- ${message(text)}\n`);
  return `${prose(sender.login)}’s ${code(comment.hold?.verb ?? 'reject')} was accepted.\n\n${items.join('')}`;
}

/** On a merged pull request the result may appear elsewhere, so the reply names the runs. */
export function startedText(
  { sender, comment }: InboundEventOf<'issue_comment'>,
  runs: readonly NamedRun[],
  at: InConsole,
): string {
  const where =
    (comment.release ?? comment.rollback) ? 'below' : 'on each run’s commit or on the pull request that merged it';
  const accepted = `${prose(sender.login)}’s ${code(commandName(comment))} was accepted.`;
  return `${accepted} Results and approval requests appear ${where}.\n\n${runList(runs, (id) => consolePage(at, id))}\n`;
}
