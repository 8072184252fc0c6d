/** What people do to an installation outside a terminal: on GitHub, in Slack, in the console and at a provider. */
import { status } from '../../../../functions/cli/commands/inspection/status.ts';
import type { Cloud } from '../../../../infra/simulator/cloud.ts';
import { controlOf } from '../../../../infra/simulator/control.ts';
import type { Repository as HostedRepository } from '../../../../infra/simulator/github/state.ts';
import type { Webhook } from '../../../../infra/simulator/github/webhook.ts';
import { buttonsOf, payloadOf, signed } from '../../../../infra/simulator/slack/press.ts';
import type { EnvironmentStatus } from '../../../../shared/model/run/status/environment-status.ts';
import type { CheckRun, Repository } from '../../../../shared/ports/code-host.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { sendFromConsole } from '../../../support/harness/console.ts';
import type { Harness } from '../../../support/harness/harness.ts';
import { signingSecret, take } from '../../../support/harness/slack.ts';
import { minute } from '../model/gates.ts';
import { type Person, slackIdOf } from '../model/people.ts';
import type { Commit } from '../model/repository.ts';
import type { CachedGitHub } from './github.ts';
import type { Channels } from './host.ts';

interface Parts {
  readonly harness: Harness;
  readonly cloud: Cloud;
  readonly github: CachedGitHub;
  readonly place: HostedRepository;
  shaOf(commit: Commit): string;
  /** Queues a webhook. */
  announce(hook: Webhook, delivered?: () => void): void;
}

export function openChannels({ harness, cloud, github, place, shaOf, announce }: Parts): Channels {
  const { clock, slack } = harness;
  const control = controlOf(cloud);
  const repository = String(place.id);
  const { checks, issues } = github.written;
  const known = (): Repository => ({
    id: repository,
    owner: place.owner,
    name: place.name,
    defaultBranch: place.defaultBranch,
  });

  /** Checks are kept in memory, but the simulator builds the webhook of a click from its own. */
  function clicked(check: CheckRun): number {
    const id = [...checks.values()].indexOf(check) + 1;
    const { commit: sha, name, externalId, status, conclusion = null, title, summary } = check;
    const unset = { detailsUrl: null, startedAt: null, completedAt: null, text: null };
    place.checks.splice(0, Infinity, { id, sha, name, externalId, status, conclusion, title, summary, ...unset });
    clock.advance(minute);
    return id;
  }

  function pressOnCheck(label: string, about: string, sender: Person): boolean {
    const check = [...checks.values()].find(({ externalId }) => externalId === about);
    const identifier = check?.actions?.find((action) => action.label === label)?.identifier;
    if (!check || identifier === undefined) return false;
    announce(control.webhook('check_run.requested_action', { repository, id: clicked(check), identifier, sender }));
    return true;
  }

  async function pressInSlack(label: string, about: string, user: Person): Promise<boolean> {
    const isWanted = ({ text, value }: Record<string, unknown>): boolean =>
      (text as { text: string }).text === label && String(value).includes(about);
    const card = slack.cards().findLast(({ blocks }) => buttonsOf(blocks).some(isWanted));
    const { action_id, value } = buttonsOf(card?.blocks ?? []).find(isWanted) ?? {};
    if (!card) return false;
    clock.advance(minute);
    const where = { team: slack.state.team, channel: slack.state.channels[0]?.id ?? '', ts: card.ts };
    const click = payloadOf({ ...where, user: slackIdOf(user), action: { action_id, value } });
    await take(harness, signed(click, signingSecret, clock.now()));
    return true;
  }

  return {
    shaOf,
    comment(number, words, sender, delivered) {
      clock.advance(minute);
      const body = `/lockkeeper ${words.join(' ')}`;
      announce(control.webhook('issue_comment.created', { repository, number, body, sender }), delivered);
    },
    press: async (channel, ...button) => (channel === 'check' ? pressOnCheck(...button) : pressInSlack(...button)),
    async console(action, user) {
      clock.advance(minute);
      await sendFromConsole(harness, user, action, known());
    },
    rerun(commit, environment, pick, sender) {
      const sha = shaOf(commit);
      const ended = [...checks.values()].filter(
        (one) => one.commit === sha && one.status === 'completed' && one.name.includes(environment),
      );
      const check = ended[pick % ended.length];
      if (!check) return undefined;
      const id = clicked(check);
      announce(
        pick > 9
          ? control.webhook('check_suite.rerequested', { repository, sha, sender })
          : control.webhook('check_run.rerequested', { repository, id, sender }),
      );
      return pick > 9 ? 'all checks' : check.name;
    },
    tick(environment, pick, sender) {
      const issue = issues.kept.at(-1);
      if (!issue) return undefined;
      const { number, title } = issue;
      const from = issues.body(number);
      const boxes = from.split('\n').filter((line) => line.startsWith('- [ ]'));
      const own = boxes.filter((line) => line.includes(`env="${environment}"`));
      const box = own[pick % own.length] ?? boxes.find((line) => line.includes('lockkeeper:rescan'));
      if (box === undefined) return undefined;
      clock.advance(minute);
      issues.edit(number, sender, (body) => body.replace(box, () => box.replace('- [ ]', '- [x]')));
      // The simulator would number pull requests after an issue that stayed.
      const at = { createdAt: clock.now(), updatedAt: clock.now() };
      const shown = { id: number, number, title, body: issues.body(number), labels: [issue.label], open: true };
      place.issues = [{ ...shown, ...at, author: `${cloud.state.github.app.slug}[bot]`, edits: [] }];
      announce(control.webhook('issues.edited', { repository, number, from, sender }));
      place.issues = [];
      return /lockkeeper:(\w+)/.exec(box)?.[1];
    },
    setVariable(id, value) {
      const variable = cloud.state.vercel.projects.flatMap(({ variables }) => variables).find((one) => one.id === id);
      clock.advance(minute);
      if (variable) Object.assign(variable, { value, updatedAt: clock.now() });
    },
    async status() {
      const store = harness.world();
      const flags = { sim: false, local: false, stateDir: '.lockkeeper', plan: '' };
      const { document } = await status({ store, repository: known(), flags }, await loadPolicy(store, known()));
      return (document as { environments: EnvironmentStatus[] }).environments;
    },
  };
}
