/** User actions on GitHub, with their webhooks. */
import { z } from 'zod';
import { queueBot } from '../../../infra/simulator/github/merge-queue.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { move } from '../move.ts';
import { filesOf, type Outcome, pullOf, type Stage, tell } from '../stage.ts';

const yes = z.literal(true);
const pressing = z.strictObject({ verb: z.enum(['approve', 'reject', 'reconcile']), first: yes.optional(), of: z.int().optional() });
const sender = (as: string | undefined) => (as === undefined ? {} : { sender: as });

const repositoryOf = ({ house }: Stage) => {
  const [repository] = house.sim.state().github.repositories;
  if (!repository) throw new Error('the fake GitHub has no repository');
  return repository;
};

export const code = {
  /** Pushes the plan to a new branch and opens a pull request. */
  open: move(z.union([z.string(), z.strictObject({ branch: z.string(), fork: yes.optional(), author: z.string().optional() })]), async (stage, input, step) => {
    const { branch, fork, author } = typeof input === 'string' ? { branch: input, fork: undefined, author: undefined } : input;
    const { control } = stage.house.sim;
    const files = filesOf(stage, step);
    const outside = { owner: 'stranger', name: demo.repository };
    const pushed = fork ? control.edit('github.forkPush', { branch, fork: outside, files }) : control.edit('github.push', { branch, files });
    const { number } = control.edit('github.open', fork ? { branch, fork: outside, sha: pushed.sha } : { branch, author });
    stage.on = branch;
    stage.commits.push(pushed.sha);
    stage.pulls.set(branch, { number, branch, sha: pushed.sha });
    return tell(stage, step, control.webhook('pull_request.opened', { number, ...sender(step.as) }));
  }),
  /** Pushes a commit to the pull request. */
  push: move(yes, async (stage, _input, step) => {
    const { control } = stage.house.sim;
    const pull = pullOf(stage);
    const { sha } = control.edit('github.push', { branch: pull.branch, files: filesOf(stage, step) });
    stage.commits.push(sha);
    stage.pulls.set(pull.branch, { ...pull, sha });
    return tell(stage, step, control.webhook('pull_request.synchronize', { number: pull.number, before: pull.sha, ...sender(step.as) }));
  }),
  close: move(yes, async (stage, _input, step) => {
    const { control } = stage.house.sim;
    const { number } = pullOf(stage);
    control.edit('github.close', { number });
    return tell(stage, step, control.webhook('pull_request.closed', { number, ...sender(step.as) }));
  }),
  reopen: move(yes, async (stage, _input, step) => {
    const { control } = stage.house.sim;
    const { number } = pullOf(stage);
    control.edit('github.reopen', { number });
    return tell(stage, step, control.webhook('pull_request.reopened', { number, ...sender(step.as) }));
  }),
  /** Squash-merges the pull request and sends the closed and push events. */
  merge: move(yes, async (stage, _input, step) => {
    const { control } = stage.house.sim;
    const { number } = pullOf(stage);
    const { sha, before = '' } = control.edit('github.merge', { number });
    await tell(stage, step, control.webhook('pull_request.closed', { number, ...sender(step.as) }));
    stage.on = 'main';
    stage.commits.push(sha);
    stage.pulls.set('main', { number: 0, branch: 'main', sha });
    return tell(stage, step, control.webhook('push', { before, ...sender(step.as) }));
  }),
  /** Adds the pull request to the merge queue; later steps are `on: queue`. `unconfirmed`: the event names the pull request's head instead. */
  enqueue: move(z.union([yes, z.literal('unconfirmed')]), async (stage, input, step) => {
    const { control } = stage.house.sim;
    const pull = pullOf(stage);
    const group = control.edit('github.enqueue', { number: pull.number, by: step.as, files: filesOf(stage, step) });
    const sha = input === true ? group.sha : pull.sha;
    stage.on = 'queue';
    stage.pulls.set('queue', { ...pull, sha });
    return tell(stage, step, control.webhook('merge_group.checks_requested', { ...group, sha }));
  }),
  /** The merge queue pushes all its pull requests to the default branch. */
  mergeQueue: move(yes, async (stage, _input, step) => {
    const { control } = stage.house.sim;
    const { sha, before } = control.edit('github.mergeQueue', {});
    stage.on = 'main';
    stage.commits.push(sha);
    stage.pulls.set('main', { number: 0, branch: 'main', sha });
    return tell(stage, step, control.webhook('push', { before, sender: queueBot }));
  }),
  /** A commit on the default branch. */
  main: move(yes, async (stage, _input, step) => {
    const { control } = stage.house.sim;
    const { sha, before = '' } = control.edit('github.push', { branch: 'main', files: filesOf(stage, step) });
    stage.on = 'main';
    stage.commits.push(sha);
    stage.pulls.set('main', { number: 0, branch: 'main', sha });
    return tell(stage, step, control.webhook('push', { before, ...sender(step.as) }));
  }),
  /** Replaces `lockkeeper.yaml` on the default branch, without a webhook. */
  policy: move(z.union([z.string(), z.record(z.string(), z.unknown())]), async (stage, input, step) => {
    const { control } = stage.house.sim;
    const text = typeof input === 'string' ? input : JSON.stringify(input);
    control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': text === 'none' ? null : text } });
    return step.unheard ? {} : quietly(stage);
  }),
  /** Comments on the current or most recently merged pull request. `$digest` is the newest approval request's short digest. */
  comment: move(z.string(), async (stage, body, step) => {
    const asking = stage.house.runs().findLast((run) => run.question !== undefined);
    const number = pullOf(stage).number || (repositoryOf(stage).pulls.findLast(({ merged }) => merged)?.number ?? 0);
    const written = body.replace('$digest', asking?.question?.digest.slice(0, 12) ?? '').replace('$run', stage.house.runs().at(-1)?.id.slice(0, 12) ?? '');
    return tell(stage, step, stage.house.sim.control.webhook('issue_comment.created', { number, body: written, ...sender(step.as) }));
  }),
  /** Clicks a check button on the current commit. `first` uses the button as first shown, like a stale page. `of` selects a check by its 1-based index. */
  press: move(z.union([z.enum(['approve', 'reject', 'reconcile']), pressing]), async (stage, input, step) => {
    const { verb, first, of } = typeof input === 'string' ? { verb: input, first: undefined, of: undefined } : input;
    const { sha } = pullOf(stage);
    const all = repositoryOf(stage).checks;
    const check = of === undefined ? all.findLast((one) => one.sha === sha) : all[of - 1];
    const earliest = all.find((one) => one.sha === check?.sha && one.name === check.name && stage.buttons.has(one.id));
    const shown = first ? stage.buttons.get(earliest?.id ?? 0) : check?.actions;
    const button = shown?.find(({ label }) => label.toLowerCase() === verb);
    if (!check || !button) throw new Error(`no check shows the button ${verb}`);
    return tell(
      stage,
      step,
      stage.house.sim.control.webhook('check_run.requested_action', { id: check.id, identifier: button.identifier, ...sender(step.as) }),
    );
  }),
  /** "Re-run" on the newest check, or on all checks of the commit. */
  rerun: move(z.enum(['check', 'suite']), async (stage, which, step) => {
    const { control } = stage.house.sim;
    const { sha } = pullOf(stage);
    const check = repositoryOf(stage).checks.findLast((one) => one.sha === sha);
    const hook =
      which === 'suite'
        ? control.webhook('check_suite.rerequested', { sha, ...sender(step.as) })
        : control.webhook('check_run.rerequested', { id: check?.id ?? 0, ...sender(step.as) });
    return tell(stage, step, hook);
  }),
  /** Finishes Vercel's build of the head commit and sends the deployment event. */
  deployment: move(z.enum(['READY', 'ERROR', 'CANCELED']), async (stage, state, step) => {
    const { control } = stage.house.sim;
    const { sha } = pullOf(stage);
    control.edit('vercel.finish', { sha, state });
    const told = ({ READY: 'success', ERROR: 'failure', CANCELED: 'inactive' } as const)[state];
    const environment = stage.on === 'main' ? 'Production' : 'Preview';
    return tell(stage, step, control.webhook('deployment_status', { sha, state: told, environment }));
  }),
  /** Redelivers the last webhook. */
  redeliver: move(yes, async (stage, _input, step) => {
    if (!stage.last) throw new Error('no webhook has been sent yet');
    return tell(stage, step, stage.last.hook, stage.last.delivery);
  }),
} as const;

async function quietly(stage: Stage): Promise<Outcome> {
  await stage.house.quiet();
  return {};
}
