/** Finds and uses the buttons and checkboxes that a message names or shows. */
import { parseButtonId } from '../../../events/check-button.ts';
import type { ConsoleAction } from '../../../events/console-request.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { actInConsole } from '../../support/harness/console.ts';
import { dashboardIssueOf } from '../dashboard.ts';
import type { Outcome, ScenarioFixture } from '../fixture.ts';
import { moves } from '../moves.ts';
import type { Step } from '../options.ts';
import type { Control } from './suggestions.ts';

type Use = (as: string) => Promise<Outcome>;

const playing =
  (fixture: ScenarioFixture, move: string, input: unknown): Use =>
  (as) =>
    (moves[move] as (typeof moves)[string]).perform(fixture, input as never, { as } as Step);

const finders: Readonly<
  Record<Control['place'], (fixture: ScenarioFixture, label: string, run?: Run) => Use | undefined>
> = {
  check(fixture, label, run) {
    const checks = fixture.house.sim.stateOf('github').repositories[0]?.checks ?? [];
    const buttonOf = ({ actions = [] }: (typeof checks)[number]) => actions.find((one) => one.label === label);
    const at = checks.findLastIndex((check) => buttonOf(check) && (!run || check.externalId === run.id));
    const button = checks[at] && buttonOf(checks[at]);
    return button && playing(fixture, 'press', { verb: parseButtonId(button.identifier)?.verb, of: at + 1 });
  },
  Slack(fixture, label) {
    const messages = fixture.house.sim.stateOf('slack').channels.flatMap((channel) => channel.messages);
    if (!messages.some(({ blocks }) => slackButtons(blocks).includes(label))) return undefined;
    return async (as) => {
      const heard = fixture.house.log.length;
      await playing(fixture, 'click', label)(as);
      const refusal = fixture.house.log.slice(heard).find((entry) => entry.includes('refused a Slack click'));
      const message = fixture.house.sim.stateOf('slack').whispers.at(-1)?.text;
      return refusal ? ({ problem: { code: /"code":"(\w+)"/.exec(refusal)?.[1], message } } as Outcome) : {};
    };
  },
  console({ house }, label, run) {
    const action = consoleActionOf(house, label, run);
    return (
      action &&
      (async (as) => {
        const answer = await actInConsole(house, as, action);
        return answer && 'problem' in answer ? ({ problem: answer.problem } as Outcome) : {};
      })
    );
  },
  dashboard(fixture, label, run) {
    const boxes = label === 'Repair' ? ['repair'] : label === 'again' ? ['repair', 'apply'] : ['apply'];
    const rows = dashboardIssueOf(fixture).body.split('\n');
    const environment = run?.environment ?? '';
    const box = boxes.find((one) =>
      rows.some(
        (row) => row.startsWith('- [ ]') && row.includes(`lockkeeper:${one} `) && row.includes(`env="${environment}`),
      ),
    );
    return box === undefined ? undefined : playing(fixture, 'checkbox', { box, environment });
  },
};

/** Undefined if the reader would look for it in vain. @param run the run that the message is about. */
export const findControl = (
  fixture: ScenarioFixture,
  { place, label }: Control,
  run: Run | undefined,
): Use | undefined => finders[place](fixture, label, run);

/** The labels of the buttons that act, without those that only open a page. */
export const slackButtons = (blocks: unknown): string[] =>
  ((blocks ?? []) as { type: string; elements?: { text?: { text: string }; url?: string }[] }[])
    .filter(({ type }) => type === 'actions')
    .flatMap(({ elements = [] }) => elements.flatMap(({ text, url }) => (url ? [] : (text?.text ?? []))));

function consoleActionOf(
  house: ScenarioFixture['house'],
  label: string,
  run: Run | undefined,
): ConsoleAction | undefined {
  const request = run?.approval.request;
  if (label === 'Hotfix') return run && { verb: 'hotfix', run: run.id, reason: 'why' };
  if (label === 'Approve' || label === 'Reject')
    return (
      request && { verb: label === 'Approve' ? 'approve' : 'reject', run: run.id, q: request.q, digest: request.digest }
    );
  const [pk = '', sk = ''] = house.memory
    .items()
    .flatMap(({ pk, sk, state }) => (sk.startsWith('HOLD#') && state !== 'ended' ? [pk, sk] : []));
  return sk === ''
    ? undefined
    : { verb: 'unhold', environment: pk.split('#').at(-1) ?? '', hold: sk.split('#').at(-1) ?? '' };
}
