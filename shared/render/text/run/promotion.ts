import { say as spell } from '../../../advice/sentences.ts';
import { detailsOf } from '../../../errors/details.ts';
import { holdText } from '../../../model/approval/hold.ts';
import type { Position, Progress } from '../../../model/promotion/position.ts';
import { type Evidence, shownTime } from '../../../model/promotion/promotion.ts';
import type { Destination, PromotionStatus } from '../../../model/run/status/promotion-status.ts';
import {
  obstacleText,
  successorText,
  unpushedText,
  waitText,
  withoutTimerAdvice,
} from '../../../store/promotion/waiting.ts';
import { formatUtc } from '../../../time/timestamps.ts';
import type { ReadReport, ShownReport } from '../shown-report.ts';

/** Escapes a name, or a whole sentence, for the reader's surface. */
type Quote = (text: string) => string;

/** Says where the commit came from. */
export const originTexts = ({ promotion }: ShownReport, quote: Quote): string[] =>
  promotion?.from ? [originText(promotion.from, quote)] : [];

/** What the chain says of the commit now: here, and in each later environment. */
export function promotionStatusTexts(report: ReadReport, quote: Quote, say: Quote): string[] {
  const { outlook } = report;
  return outlook
    ? [...hereTexts(report, outlook).map((text) => say(text)), ...nextTexts(report, outlook, quote, say)]
    : [];
}

const names = (list: readonly string[], quote: Quote): string => list.map((name) => quote(name)).join(', ');
const runName = (id: string, quote: Quote): string => `run ${quote(id.slice(0, 12))}`;

function originText({ environment, run, since, soakedAt, soakMs, checks }: Evidence, quote: Quote): string {
  const soaked = soakMs > 0 ? `, and soaked there from ${formatUtc(since)} to ${formatUtc(soakedAt)}` : '';
  const runs = checks.map((check) => runName(check.run, quote)).join(' and ');
  const checked = checks[0] ? ` ${names(checks[0].lines, quote)} passed in ${runs}.` : '';
  return `Promoted from ${quote(environment)}: applied by ${runName(run, quote)}${soaked}.${checked}`;
}

/** What became of the commit of a run that was held back or replaced. Undefined while it may still arrive. */
export function settledPosition({
  status,
  outlook,
}: ShownReport): Extract<Position, { is: 'contained' | 'withdrawn' }> | undefined {
  const isLeftBehind = status === 'skipped' || status === 'superseded' || status === 'stale';
  const here = outlook?.here;
  return isLeftBehind && (here?.is === 'contained' || here?.is === 'withdrawn') ? here : undefined;
}

/** Drops or replaces the error of a run that was held back, once it no longer describes the commit. */
export function withCurrentProblem(report: ShownReport): ShownReport {
  const { problem, ...rest } = report;
  if (settledPosition(report)) return rest;
  const { upstream, stopped } = detailsOf(problem, 'PROMOTION_PENDING');
  const here = report.outlook?.here;
  if (!stopped || (here?.is !== 'soaking' && here?.is !== 'verifying')) return report;
  const hint = 'Its release starts once it has passed.';
  return { ...rest, problem: { code: 'PROMOTION_PENDING', message: waitText(here), hint, details: { upstream } } };
}

function hereTexts(report: ShownReport, { here, holds, successor }: PromotionStatus): string[] {
  const settled = settledPosition(report);
  if (settled?.is === 'withdrawn') return [withdrawnText];
  if (settled) return [`This commit reached ${report.environment} with the release of ${settled.release.slice(0, 7)}.`];
  // An approval request shows its holds itself.
  if (report.problem?.code === 'PROMOTION_PENDING' && here.is !== 'released')
    return holds.slice(0, maxHolds).map((hold) => `${holdText(hold)} A release needs a new approval.`);
  if (report.status !== 'awaiting' || report.started || here.is !== 'open' || here.isHotfix) return [];
  return [...(here.obstacle ? [obstacleText(here.obstacle)] : []), ...(successor ? [successorText(successor)] : [])];
}

const withdrawnText = 'A force push removed this commit from the branch, so it is not released.';

/** Says what happens to the commit in each later environment. Those with the same answer are named together. */
function nextTexts(report: ReadReport, { next }: PromotionStatus, quote: Quote, say: Quote): string[] {
  if (report.status !== 'complete' && report.status !== 'failed') return [];
  const isUnpushed = ({ environment }: Destination): boolean =>
    report.promotion?.soak?.unpushed?.includes(environment) === true;
  const groups = Map.groupBy(next, (destination) =>
    JSON.stringify([destination.position, destination.isAutomatic, destination.holds, isUnpushed(destination)]),
  );
  const texts = [...groups.values()].flatMap((group) => {
    const environments = group.map(({ environment }) => environment);
    const [first] = group;
    return first ? destinationTexts(first, { report, quote, say, environments, isUnpushed: isUnpushed(first) }) : [];
  });
  return [...soakTexts(report, next, quote, say), ...new Set(texts)];
}

/** All environments wait for the same soak. The text names only those whose release starts automatically and is not held. */
function soakTexts({ promotion }: ShownReport, next: readonly Destination[], quote: Quote, say: Quote): string[] {
  const waiting = next.filter(({ position }) => soakOf(position));
  const soak = waiting[0] && soakOf(waiting[0].position);
  if (soak?.is !== 'soaking') return soak ? [say(waitText(soak))] : [];
  const promised = waiting.filter(({ isAutomatic, holds }) => isAutomatic && holds.length === 0);
  const to = names(
    promised.map(({ environment }) => environment),
    quote,
  );
  const { longestFor } = promotion?.soak ?? {};
  return [
    `Soaking until ${shownTime(Date.parse(soak.until))}${to && `, before it goes on to ${to}`}.`,
    ...(longestFor ? [`Every environment waits for the longest soak, which ${quote(longestFor)} asks for.`] : []),
  ];
}

function soakOf(position: Position): Progress | undefined {
  const progress = position.is === 'open' && !position.isHotfix ? position.obstacle : position;
  return progress?.is === 'soaking' || progress?.is === 'due' || progress?.is === 'verifying' ? progress : undefined;
}

interface Audience {
  readonly report: ReadReport;
  readonly quote: Quote;
  readonly say: Quote;
  readonly environments: readonly string[];
  readonly isUnpushed: boolean;
}

function destinationTexts(destination: Destination, reader: Audience): string[] {
  const { position } = destination;
  const { report, quote, environments } = reader;
  const to = names(environments, quote);
  const hasFailed = report.status === 'failed';
  switch (position.is) {
    case 'released':
    case 'contained': {
      const part = position.is === 'contained' ? `, as part of ${position.release.slice(0, 7)}` : '';
      const there = `This commit is already in ${to}${part}.`;
      return [hasFailed ? `Warning: ${there} Check it there, and merge a fix or a revert if it fails too.` : there];
    }
    case 'open':
      if (position.isHotfix) {
        const hotfix = `A hotfix, ${runName(position.run, quote)}, takes this commit to ${to}`;
        return [hasFailed ? `Warning: ${hotfix} despite this failure. To stop it, cancel that run.` : `${hotfix}.`];
      }
      return position.obstacle ? progressTexts(position.obstacle, destination, reader) : [`Ready for ${to}.`];
    case 'withdrawn':
      return [withdrawnText];
    case 'ended':
      return [`Its release to ${to}, ${runName(position.run, quote)}, ended as ${position.outcome}.`];
    case 'queued':
    case 'ready':
      return [`Ready for ${to}.`, ...startTexts(destination, reader), ...holdTexts(destination, reader)];
    default:
      return progressTexts(position, destination, reader);
  }
}

function progressTexts(progress: Progress, destination: Destination, reader: Audience): string[] {
  const { report, quote, say, environments } = reader;
  const to = names(environments, quote);
  const stops = `This commit does not go on to ${to}`;
  if (progress.is === 'stopped') {
    const cause = progress.stop.cause === 'changed' ? `, because something else changed ${quote(progress.in)}` : '';
    return [`${stops}${cause}. Merge a fix, or retry ${runName(progress.run, quote)}.`];
  }
  if (progress.is === 'absent' || progress.is === 'outdated')
    return report.status === 'failed'
      ? [`${stops}. Merge a fix, or retry ${runName(report.run, quote)}.`]
      : [`This commit no longer soaks here, so it reaches ${to} only as part of a later one.`];
  const byHand = spell(report.reader, ...withoutTimerAdvice(progress, environments.join(', ')));
  return [...(byHand ? [say(byHand)] : startTexts(destination, reader)), ...holdTexts(destination, reader)];
}

function startTexts({ isAutomatic }: Destination, { report, environments, quote, isUnpushed }: Audience): string[] {
  if (isAutomatic) return [];
  const to = names(environments, quote);
  if (report.reader.channel === 'job' && !isUnpushed)
    return [`Unless a later job of this workflow releases ${to}, apply the commit there.`];
  return [
    isUnpushed
      ? `${unpushedText(to)}, so the commit gets there only if somebody applies it.`
      : `Nothing starts by itself: apply the commit to ${to}.`,
  ];
}

const holdTexts = ({ holds }: Destination, { say }: Audience): string[] =>
  holds.slice(0, maxHolds).map((hold) => say(`${holdText(hold)} A release there needs a new approval.`));

const maxHolds = 3;
