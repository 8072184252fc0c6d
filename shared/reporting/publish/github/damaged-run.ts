/** Closes the check and the Slack card of a run whose own item is damaged. Such a run has no report, and any of its fields may be unusable. */

import { readerAt } from '../../../advice/reader.ts';
import { isTemporary, type Problem, problemOf } from '../../../errors/error.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import { record, text } from '../../../json/shape.ts';
import { runIdOfItem } from '../../../model/run/run-codec.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Item } from '../../../ports/table.ts';
import { renderDamagedRun } from '../../../render/github/check.ts';
import { damagedRunCard } from '../../../render/slack/closed-card.ts';
import { linkedMessage } from '../../../render/slack/console-links.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { blockIdOf, cardPurpose, findPost, readPosted } from '../../../store/runs/post-once.ts';
import { isNumber, isText } from '../../../table/damaged.ts';
import { type CheckItem, readChecksOf, replaceCheck } from '../outbox/outbox-check.ts';

const problemFor = ({ pk, sk }: Item): Problem => ({
  code: 'RECEIPT_CORRUPT',
  message: `Item \`${pk} ${sk}\` is damaged, so this run cannot continue. What it applied is still managed.`,
  hint: 'Push a new commit, or repeat the command that started the run. The damaged run blocks no other.',
});

/** Safe to repeat. A result that the run has published stays. Returns false if Slack must be tried again. */
export async function publishDamagedRun(ports: Ports, item: Item): Promise<boolean> {
  const id = runIdOfItem(item);
  const problem = problemFor(item);
  const open = (await findChecks(ports, item)).filter(isUnfinished);
  for (const check of open) await replaceCheck(ports, check, renderDamagedRun(problem, readerAt(ports, 'check')));
  if (item['phase'] === 'done' && open.length === 0) return true;
  try {
    await closeCard(ports, item, problem);
    return true;
  } catch (error) {
    const { code } = problemOf(error);
    ports.log.warn('could not publish to GitHub or Slack', { run: id, code });
    return !isTemporary(code);
  }
}

/** A round's result has an odd `progress`, and can still ask for a manual step. */
const isUnfinished = ({ check, origin }: CheckItem): boolean =>
  check.status !== 'completed' || check.conclusion === 'action_required' || (origin?.progress ?? 1) % 2 === 0;

async function findChecks(ports: Ports, item: Item): Promise<CheckItem[]> {
  if (!ports.codeHost.channels) return [];
  const repository = repositoryIdOf(item);
  const commit = isText(item['commit']) ? item['commit'] : await currentCommit(ports, item);
  return repository && commit ? readChecksOf(ports, repository, commit, runIdOfItem(item)) : [];
}

const repositoryIdOf = (item: Item): string | undefined =>
  [item['repo'], memberOf(item['repository'], 'id')].find(isText);

const isRepository = record({ id: text, owner: text, name: text });

/** Stands in for a damaged `commit` with the current head. An unfinished check on an earlier commit blocks no merge. */
async function currentCommit(
  { codeHost }: Ports,
  { repository, pullRequest, branch }: Item,
): Promise<string | undefined> {
  if (!isRepository(repository)) return undefined;
  if (isNumber(pullRequest)) return (await codeHost.pullRequest(repository as Repository, pullRequest))?.head.sha;
  return isText(branch) ? codeHost.branchTip(repository as Repository, branch) : undefined;
}

async function closeCard(ports: Ports, item: Item, problem: Problem): Promise<void> {
  const { chat } = ports;
  const run = { id: runIdOfItem(item) };
  const known = chat && (await readPosted(ports, run, cardPurpose));
  const channel = [known?.channel, memberOf(item['slack'], 'channel')].find(isText);
  if (!chat || !known || known.passedTo !== undefined || channel === undefined) return;
  const place = await findPost(ports, chat, run, cardPurpose, known, channel);
  const id = repositoryIdOf(item);
  const page = id === undefined ? undefined : consolePage(inConsole(ports, { id }), run.id);
  if (place)
    await chat.update(
      place,
      linkedMessage(damagedRunCard(blockIdOf(run, cardPurpose), problem, readerAt(ports, 'slack')), page),
    );
}

const memberOf = (value: unknown, name: string): unknown => (isPlainMap(value) ? value[name] : undefined);
