/** How a step can be taken from each channel. */

import type { Step } from '../errors/advice.ts';
import { type Verb, type VerbRow, verbs } from '../errors/verbs.ts';
import { type ApprovalChannel, allowsChannel } from '../model/config/policy.ts';
import { modeOf, modeTraits } from '../model/run/mode.ts';
import { commandOf, scopeOf } from './command.ts';
import { type Comment, commentOf } from './comment.ts';
import type { Channel, Reader } from './reader.ts';

export type ButtonPlace = 'check' | 'slack' | 'console';

export type Offer =
  /** `where` follows the command if it does not work where the reader is. */
  | { readonly as: 'command'; readonly command: string; readonly where?: string; readonly why?: string }
  | ({ readonly as: 'comment' } & Comment)
  | { readonly as: 'form'; readonly command: string; readonly environment: string; readonly form: string }
  /** Without a place, it is beside the text. */
  | { readonly as: 'button'; readonly label: string; readonly place?: ButtonPlace }
  | { readonly as: 'checkbox'; readonly again?: true }
  /** There is no run to retry, so the reader repeats what they did. */
  | { readonly as: 'repeat' }
  | { readonly as: 'unavailable'; readonly why: string };

type Speller = (step: Step, reader: Reader) => Offer | undefined;

/** The policy limits channels only where it can tell them apart. */
const allows = ({ through }: Step, { mode }: Reader, channel: ApprovalChannel): boolean =>
  !modeTraits[mode].receivesEvents || allowsChannel(through as readonly ApprovalChannel[] | undefined, channel);

const asCommand: Speller = (step, reader) => {
  if (!allows(step, reader, 'aws')) return undefined;
  const { selects }: VerbRow = verbs[step.verb];
  // Each environment's job has its own role in the database.
  const environment = modeOf(reader).runsInJobs && selects === 'state' ? step.scope?.environment : undefined;
  return {
    as: 'command',
    command: commandOf(step, reader),
    ...(environment && { where: `in a job of ${environment}` }),
  };
};

const asComment: Speller = (step, reader) => {
  const comment = modeOf(reader).receivesEvents && allows(step, reader, 'comment') && commentOf(step, reader);
  return comment ? { as: 'comment', ...comment } : undefined;
};

const decisions = { approve: 'Approve', reject: 'Reject' } as const;

const buttons: Readonly<Record<ButtonPlace, { readonly [V in Verb]?: string }>> = {
  check: { ...decisions, 'reconcile-all': 'Reconcile' },
  slack: { ...decisions, unhold: 'Lift hold' },
  console: { ...decisions, unhold: 'Lift hold', hotfix: 'Hotfix' },
};

/** An installation may have no Slack and no console. A policy that limits the channels names only those that it has. */
const hasPlace: Readonly<Record<ButtonPlace, (step: Step, reader: Reader) => boolean>> = {
  check: () => true,
  // Slack shows no merge preview.
  slack: ({ through }, { channel, isMergePreview }) =>
    channel === 'slack' || (through !== undefined && !isMergePreview),
  console: ({ through }, { hasConsole }) => hasConsole ?? through !== undefined,
};

const asButton =
  (place: ButtonPlace): Speller =>
  (step, reader) => {
    const label = buttons[place][step.verb];
    return label && hasPlace[place](step, reader) && modeOf(reader).receivesEvents && allows(step, reader, place)
      ? { as: 'button', label, place }
      : undefined;
  };

const asCheckbox: Speller = (step, reader) =>
  step.verb === 'approve' && reader.isOnDashboard && allows(step, reader, 'dashboard') ? { as: 'checkbox' } : undefined;

const asForm: Speller = (step, reader) => {
  const { inJob }: VerbRow = verbs[step.verb];
  const command = commandOf(step, reader);
  if (typeof inJob === 'object')
    return {
      as: 'command',
      command,
      where: 'in a clone that has the state’s secret',
      why: `No job runs it, because ${inJob.refused}.`,
    };
  const environment = scopeOf(step, reader).environment ?? 'preview';
  const form = inJob && reader.form?.(environment);
  return form ? { as: 'form', command, environment, form } : undefined;
};

/** A notification of a CI job does not know the workflow's form. */
const fromCiHost: Speller = (step, reader) => {
  const { inJob }: VerbRow = verbs[step.verb];
  if (!modeOf(reader).runsInJobs || inJob === undefined) return undefined;
  const where = 'from the CI host, or in a clone that has the state’s secret';
  return asForm(step, reader) ?? { as: 'command', command: commandOf(step, reader), where };
};

const [onCheck, inSlack, inConsole] = [asButton('check'), asButton('slack'), asButton('console')];

/** Each channel's ways, best first. */
const spellers: Readonly<Record<Channel, readonly Speller[]>> = {
  terminal: [asCommand, inConsole, asComment, inSlack, onCheck, asCheckbox],
  job: [asForm, asCommand],
  comment: [asComment, onCheck, inConsole, asCommand, inSlack, asCheckbox],
  check: [onCheck, asComment, inConsole, asCommand, inSlack, asCheckbox],
  slack: [inSlack, inConsole, asComment, asCommand, onCheck, asCheckbox],
  dashboard: [inConsole, asComment, asCommand, inSlack, onCheck, asCheckbox],
  console: [inConsole, asComment, asCommand, inSlack, onCheck, asCheckbox],
  notification: [fromCiHost, inConsole, asCommand, asComment, inSlack, onCheck, asCheckbox],
};

const readsRun: ReadonlySet<Step['verb']> = new Set(['output', 'log', 'receipt']);

/** Only a user's machine keeps a plan with the review role. Other readers must plan again to read it. */
export const lacksStoredRun = ({ hasReviewRole, channel }: Reader): boolean =>
  hasReviewRole === true && channel !== 'terminal';

/** A plan with the review role cannot be resumed. */
function withoutStoredRun({ verb }: Step, reader: Reader): Offer | undefined {
  if (verb === 'retry') return { as: 'repeat' };
  if (!lacksStoredRun(reader) || !readsRun.has(verb)) return undefined;
  const command = commandOf({ verb: 'plan' }, { ...reader, branch: undefined, pullRequest: undefined });
  return { as: 'command', command, where: 'on this branch, in a clone that has the review role’s secret' };
}

/** The best way to take a step from the reader's channel, and then any other that they may need. Empty for a verb of a newer version. */
export function offersFor(step: Step, reader: Reader): readonly Offer[] {
  if (!Object.hasOwn(verbs, step.verb)) return [];
  const label = reader.buttonFor?.(step, reader);
  if (label !== undefined) return [{ as: 'button', label }];
  const { notOnStacks }: VerbRow = verbs[step.verb];
  if (notOnStacks && reader.stacks?.includes(step.line ?? reader.line ?? ''))
    return [{ as: 'unavailable', why: notOnStacks }];
  const withoutRun = reader.hasReviewRole && withoutStoredRun(step, reader);
  if (withoutRun) return [withoutRun];
  if (step.verb === 'retry' && (step.run ?? reader.run) === reader.run) {
    if (reader.isDashboardRun) return [{ as: 'checkbox', again: true }];
    if (reader.run === undefined) return [{ as: 'repeat' }];
  }
  const isDoubtful = (offer: Offer): number =>
    Number(offer.as === 'comment' && offer.on === 'request' && reader.channel !== 'comment');
  const offers = spellers[reader.channel]
    .flatMap((speller) => speller(step, reader) ?? [])
    .toSorted((a, b) => isDoubtful(a) - isDoubtful(b));
  const [best] = offers;
  if (!best) return [{ as: 'unavailable', why: 'no channel in `approval_channels` takes that' }];
  // A repository may have no pull request to comment on.
  const isElsewhere = best.as === 'comment' && reader.channel !== 'comment';
  return [best, ...(isElsewhere ? offers.filter(({ as }) => as === 'command') : [])];
}
