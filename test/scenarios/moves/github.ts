/** User actions on GitHub, with their webhooks. */

import { z } from 'zod';
import { parseButtonId } from '../../../events/check-button.ts';
import { mergeMethods } from '../../../infra/simulator/github/merge-methods.ts';
import { queueBot } from '../../../infra/simulator/github/merge-queue.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { filesOf, type Outcome, pullOf, requestedDigests, type ScenarioFixture, sendWebhook } from '../fixture.ts';
import { move } from '../move.ts';
import type { Step } from '../options.ts';

const yes = z.literal(true);
const pressing = z.strictObject({
  verb: z.enum(['approve', 'reject', 'reconcile']),
  first: yes.optional(),
  of: z.int().optional(),
});
const sender = (as: string | undefined) => (as === undefined ? {} : { sender: as });

const repositoryOf = ({ house }: ScenarioFixture) => {
  const [repository] = house.sim.stateOf('github').repositories;
  if (!repository) throw new Error('the fake GitHub has no repository');
  return repository;
};

export const code = {
  /** Pushes the plan to a new branch and opens a pull request. */
  open: move(
    z.union([
      z.string(),
      z.strictObject({
        branch: z.string(),
        fork: yes.optional(),
        author: z.string().optional(),
        base: z.string().optional(),
        labels: z.array(z.string()).optional(),
        draft: yes.optional(),
      }),
    ]),
    async (fixture, input, step) => {
      const { branch, fork, ...more } = typeof input === 'string' ? { branch: input, fork: undefined } : input;
      const { control } = fixture.house.sim;
      const files = filesOf(fixture, step);
      const outside = { owner: 'stranger', name: demo.repository };
      const pushed = fork
        ? control.edit('github.forkPush', { branch, fork: outside, files })
        : control.edit('github.push', { branch, files });
      const { number } = control.edit(
        'github.open',
        fork ? { branch, fork: outside, sha: pushed.sha } : { branch, ...more },
      );
      fixture.on = branch;
      fixture.commits.push(pushed.sha);
      fixture.pulls.set(branch, { number, branch, sha: pushed.sha });
      return sendWebhook(fixture, step, control.webhook('pull_request.opened', { number, ...sender(step.as) }));
    },
  ),
  /** Pushes a commit to the pull request. */
  push: move(yes, async (fixture, _input, step) => {
    const { control } = fixture.house.sim;
    const pull = pullOf(fixture);
    const { sha } = control.edit('github.push', { branch: pull.branch, files: filesOf(fixture, step) });
    fixture.commits.push(sha);
    fixture.pulls.set(pull.branch, { ...pull, sha });
    return sendWebhook(
      fixture,
      step,
      control.webhook('pull_request.synchronize', { number: pull.number, before: pull.sha, ...sender(step.as) }),
    );
  }),
  close: move(yes, async (fixture, _input, step) => {
    const { control } = fixture.house.sim;
    const { number } = pullOf(fixture);
    control.edit('github.close', { number });
    return sendWebhook(fixture, step, control.webhook('pull_request.closed', { number, ...sender(step.as) }));
  }),
  reopen: move(yes, async (fixture, _input, step) => {
    const { control } = fixture.house.sim;
    const { number } = pullOf(fixture);
    control.edit('github.reopen', { number });
    return sendWebhook(fixture, step, control.webhook('pull_request.reopened', { number, ...sender(step.as) }));
  }),
  label: move(z.string(), (fixture, label, step) => changeLabel(fixture, step, 'labeled', label)),
  unlabel: move(z.string(), (fixture, label, step) => changeLabel(fixture, step, 'unlabeled', label)),
  /** Converts the pull request to a draft, or with `false` marks it as ready for review. */
  draft: move(z.boolean(), async (fixture, draft, step) => {
    const { control } = fixture.house.sim;
    const { number } = pullOf(fixture);
    control.edit('github.editPull', { number, draft });
    const kind = draft ? 'pull_request.converted_to_draft' : 'pull_request.ready_for_review';
    return sendWebhook(fixture, step, control.webhook(kind, { number, ...sender(step.as) }));
  }),
  /** Changes the pull request's base branch. */
  base: move(z.string(), async (fixture, base, step) => {
    const { control } = fixture.house.sim;
    const { number } = pullOf(fixture);
    const from = repositoryOf(fixture).pulls.find((pull) => pull.number === number)?.base ?? '';
    control.edit('github.editPull', { number, base });
    return sendWebhook(fixture, step, control.webhook('pull_request.edited', { number, from, ...sender(step.as) }));
  }),
  /** Force-pushes the scenario's commit of this number, from 1, to the pull request. */
  forcePush: move(z.int().min(1), async (fixture, commit, step) => {
    const { control } = fixture.house.sim;
    const [pull, sha = ''] = [pullOf(fixture), fixture.commits[commit - 1]];
    control.edit('github.reset', { branch: pull.branch, sha });
    fixture.pulls.set(pull.branch, { ...pull, sha });
    const pushed = { number: pull.number, before: pull.sha, ...sender(step.as) };
    return sendWebhook(fixture, step, control.webhook('pull_request.synchronize', pushed));
  }),
  /** Merges the pull request and sends the closed and push events. `true` makes its files those of the base, in one commit. */
  merge: move(z.union([yes, z.enum(mergeMethods)]), async (fixture, method, step) => {
    const { control } = fixture.house.sim;
    const { number } = pullOf(fixture);
    const { sha, before = '' } =
      method === true
        ? control.edit('github.merge', { number })
        : control.edit('github.pressMerge', { number, method, by: step.as });
    await sendWebhook(fixture, step, control.webhook('pull_request.closed', { number, ...sender(step.as) }));
    fixture.on = 'main';
    fixture.commits.push(sha);
    fixture.pulls.set('main', { number: 0, branch: 'main', sha });
    return sendWebhook(fixture, step, control.webhook('push', { before, ...sender(step.as) }));
  }),
  /** Adds the pull request to the merge queue; later steps are `on: queue`. `unconfirmed`: the event names the pull request's head instead. */
  enqueue: move(z.union([yes, z.literal('unconfirmed')]), async (fixture, input, step) => {
    const { control } = fixture.house.sim;
    const pull = pullOf(fixture);
    const group = control.edit('github.enqueue', { number: pull.number, by: step.as, files: filesOf(fixture, step) });
    const sha = input === true ? group.sha : pull.sha;
    fixture.on = 'queue';
    fixture.pulls.set('queue', { ...pull, sha });
    return sendWebhook(fixture, step, control.webhook('merge_group.checks_requested', { ...group, sha }));
  }),
  /** The merge queue pushes all its pull requests to the default branch. */
  mergeQueue: move(yes, async (fixture, _input, step) => {
    const { control } = fixture.house.sim;
    const { sha, before } = control.edit('github.mergeQueue', {});
    fixture.on = 'main';
    fixture.commits.push(sha);
    fixture.pulls.set('main', { number: 0, branch: 'main', sha });
    return sendWebhook(fixture, step, control.webhook('push', { before, sender: queueBot }));
  }),
  /** A commit on the default branch, by kim unless `author` is given. `back` force-pushes the scenario's nth commit instead. */
  main: move(
    z.union([
      yes,
      z.strictObject({ author: z.string(), message: z.string().optional() }),
      z.strictObject({ back: z.int() }),
    ]),
    async (fixture, input, step) => {
      const { control } = fixture.house.sim;
      const before = repositoryOf(fixture).branches['main'] ?? '';
      const earlier = input !== true && 'back' in input ? fixture.commits[input.back - 1] : undefined;
      if (earlier) control.edit('github.reset', { branch: 'main', sha: earlier });
      const sha =
        earlier ??
        control.edit('github.push', { branch: 'main', files: filesOf(fixture, step), ...(input !== true && input) })
          .sha;
      fixture.on = 'main';
      fixture.commits.push(sha);
      fixture.pulls.set('main', { number: 0, branch: 'main', sha });
      return sendWebhook(fixture, step, control.webhook('push', { before, ...sender(step.as) }));
    },
  ),
  /** Replaces `lockkeeper.yaml` on the default branch, without a webhook. */
  policy: move(z.union([z.string(), z.record(z.string(), z.unknown())]), async (fixture, input, step) => {
    const { control } = fixture.house.sim;
    const text = typeof input === 'string' ? input : JSON.stringify(input);
    control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': text === 'none' ? null : text } });
    return step.unheard ? {} : quietly(fixture);
  }),
  /** Replaces recipe files on the default branch, by provider and without a webhook. Null deletes one. */
  recipes: move(z.record(z.string(), z.unknown()), async (fixture, recipes) => {
    const files = Object.entries(recipes).map(([provider, recipe]) => [
      `lockkeeper-recipes/${provider}.yaml`,
      recipe && JSON.stringify(recipe),
    ]);
    fixture.house.sim.control.edit('github.push', { branch: 'main', files: Object.fromEntries(files) });
    return {};
  }),
  /** Comments on the current or most recently merged pull request. `$digest` is the newest approval request's short digest, `$digest1` the first one's. */
  comment: move(z.string(), async (fixture, body, step) => {
    const pending = fixture.house.runs().findLast((run) => run.approval.request !== undefined);
    const number =
      pullOf(fixture).number || (repositoryOf(fixture).pulls.findLast(({ merged }) => merged)?.number ?? 0);
    const written = body
      .replace(/\$digest(\d+)/, (_, nth) => requestedDigests(fixture)[Number(nth) - 1]?.slice(0, 12) ?? '')
      .replace('$digest', pending?.approval.request?.digest.slice(0, 12) ?? '')
      .replace('$run', fixture.house.runs().at(-1)?.id.slice(0, 12) ?? '');
    return sendWebhook(
      fixture,
      step,
      fixture.house.sim.control.webhook('issue_comment.created', { number, body: written, ...sender(step.as) }),
    );
  }),
  /** Clicks a check button on the current commit. `first` uses the button as first shown, like a stale page. `of` selects a check by its 1-based index. */
  press: move(z.union([z.enum(['approve', 'reject', 'reconcile']), pressing]), async (fixture, input, step) => {
    const { verb, first, of } = typeof input === 'string' ? { verb: input, first: undefined, of: undefined } : input;
    const { sha } = pullOf(fixture);
    const all = repositoryOf(fixture).checks;
    const check = of === undefined ? all.findLast((one) => one.sha === sha) : all[of - 1];
    const earliest = all.find(
      (one) => one.sha === check?.sha && one.name === check.name && fixture.buttons.has(one.id),
    );
    const shown = first ? fixture.buttons.get(earliest?.id ?? 0) : check?.actions;
    const button = shown?.find(({ identifier }) => parseButtonId(identifier)?.verb === verb);
    if (!check || !button) throw new Error(`no check shows the button ${verb}`);
    return sendWebhook(
      fixture,
      step,
      fixture.house.sim.control.webhook('check_run.requested_action', {
        id: check.id,
        identifier: button.identifier,
        ...sender(step.as),
      }),
    );
  }),
  /** "Re-run" on the newest check, or on all checks of the commit. */
  rerun: move(z.enum(['check', 'suite']), async (fixture, which, step) => {
    const { control } = fixture.house.sim;
    const { sha } = pullOf(fixture);
    const check = repositoryOf(fixture).checks.findLast((one) => one.sha === sha);
    const hook =
      which === 'suite'
        ? control.webhook('check_suite.rerequested', { sha, ...sender(step.as) })
        : control.webhook('check_run.rerequested', { id: check?.id ?? 0, ...sender(step.as) });
    return sendWebhook(fixture, step, hook);
  }),
  /** Finishes Vercel's build of the head commit and sends the deployment event. */
  deployment: move(z.enum(['READY', 'ERROR', 'CANCELED']), async (fixture, state, step) => {
    const { control } = fixture.house.sim;
    const { sha } = pullOf(fixture);
    control.edit('vercel.finish', { sha, state });
    const status = ({ READY: 'success', ERROR: 'failure', CANCELED: 'inactive' } as const)[state];
    const environment = fixture.on === 'main' ? 'Production' : 'Preview';
    return sendWebhook(fixture, step, control.webhook('deployment_status', { sha, state: status, environment }));
  }),
  /** Redelivers the last webhook. */
  redeliver: move(yes, async (fixture, _input, step) => {
    if (!fixture.last) throw new Error('no webhook has been sent yet');
    return sendWebhook(fixture, step, fixture.last.hook, fixture.last.delivery);
  }),
} as const;

function changeLabel(
  fixture: ScenarioFixture,
  step: Step,
  action: 'labeled' | 'unlabeled',
  label: string,
): Promise<Outcome> {
  const { control } = fixture.house.sim;
  const { number } = pullOf(fixture);
  const { labels = [] } = repositoryOf(fixture).pulls.find((pull) => pull.number === number) ?? {};
  const others = labels.filter((name) => name !== label);
  control.edit('github.editPull', { number, labels: action === 'labeled' ? [...others, label] : others });
  return sendWebhook(fixture, step, control.webhook(`pull_request.${action}`, { number, label, ...sender(step.as) }));
}

async function quietly(fixture: ScenarioFixture): Promise<Outcome> {
  await fixture.house.quiet();
  return {};
}
