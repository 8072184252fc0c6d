/** What an installation does while `record-installation.ts` watches. */

import { controlHeader } from '../../../events/control/control-codec.ts';
import { anyCheckout, sendCommand } from '../../../functions/cli/backends/remote/command.ts';
import { recordAction } from '../../../functions/console/submit.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { pressed, signed } from '../../../infra/simulator/slack/press.ts';
import { controlStep } from '../../../shared/dispatch/control-step.ts';
import { tokenVariable } from '../../../shared/iac/jobs/job-environment.ts';
import { recordArrival } from '../../../shared/store/moves/state-elsewhere.ts';
import { principalOf, type ScenarioFixture } from '../../scenarios/fixture.ts';
import type { Scenario } from '../../scenarios/options.ts';
import { scenarioIn } from '../../scenarios/run-files.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { stackAs } from '../../support/harness/cli-api.ts';
import { signingSecret } from '../../support/harness/cloud-harness.ts';
import { entryFor, hookSecrets } from '../../support/harness/notifications.ts';
import { fakeKubeconfig } from '../../support/ports/fake-clusters.ts';
import { toolFailed } from '../../support/ports/fake-stacks.ts';

export interface Story {
  readonly source: string;
  readonly scenario: Scenario;
  /** Titles of the moments that are always recorded, by the index of the step before them. */
  readonly named?: Readonly<Record<number, string>>;
  /** What no move can do, by the index of the step after it. */
  readonly acts?: Readonly<Record<number, (fixture: ScenarioFixture) => unknown>>;
}

const existing = (source: string, named: Story['named'] = {}): Story => ({
  source,
  scenario: scenarioIn(source),
  named,
});

function own(name: string, scenario: object, more: Pick<Story, 'named' | 'acts'> = {}): Story {
  return { source: name, scenario: scenarioSchema.parse({ name, ...scenario }), ...more };
}

const approvers = [
  { github: 'kim', aws: principalOf('kim'), slack: 'U00000KIM' },
  { github: 'robin', aws: principalOf('robin'), slack: 'U0000ROBIN' },
];
const policyWith = (production: object, more: object = {}): object => ({
  version: 1,
  events: { pull_request: [] },
  environments: { production: { approvers, slack: { channel: 'C0RELEASES' }, ...production } },
  ...more,
});
const mode = (value: unknown): object[] => [{ id: 'mode', adapter: 'vercel', op: 'env', values: { MODE: value } }];
const stack = (variables: object, more: object = {}): object[] => [
  { id: 'net', adapter: 'terraform', op: 'root', path: 'net', variables, ...more },
];
const inStaging = (...names: string[]): object => ({
  version: 1,
  environments: ['staging'],
  providers: { neon: { project: demo.neonProject } },
  changes: names.map((name) => ({ id: name, adapter: 'neon', op: 'branch', name })),
});
const approve = (status = 'complete'): object => ({ command: 'approve $digest', as: 'robin', expect: { status } });
const asks = { expect: { status: 'awaiting' } };
const repository = { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' };

const twoReleases = [
  { main: true },
  approve(),
  { open: 'faulty', plan: mode('faulty') },
  { merge: true, ...asks },
  approve(),
];

const releases: readonly Story[] = [
  own(
    'a rollback by comment',
    {
      policy: policyWith({ github_deployments: true }),
      plan: mode('good'),
      steps: [
        ...twoReleases,
        { comment: '/lockkeeper rollback', on: 'faulty', as: 'kim', ...asks },
        { command: 'approve $digest', as: 'robin', expect: { status: 'complete' } },
      ],
    },
    { named: { 3: 'a pending approval applies', 4: 'a rollback finds its target' } },
  ),
  own(
    'a rollback from Slack',
    { policy: policyWith({}), plan: mode('good'), steps: [...twoReleases, { deliver: true, ...asks }, approve()] },
    {
      acts: {
        5: ({ house }) => {
          const press = pressed(house.sim.stateOf('slack'), { user: 'U00000KIM', button: 'Roll back' });
          return house.click(signed(press, signingSecret, house.clock.now()));
        },
      },
    },
  ),
  own(
    'a hold by hand',
    {
      policy: { version: 1, events: { pull_request: [], push: ['staging'] }, environments: { staging: { approvers } } },
      plan: inStaging('first'),
      steps: [
        { main: true, expect: { status: 'complete' } },
        { command: 'hold staging --reason "Wrong region"', as: 'kim', expect: { exit: 0 } },
        { main: true, plan: inStaging('first', 'second'), expect: { writes: 0 } },
        { command: 'unhold staging', as: 'robin', expect: { exit: 0 } },
        { main: true, expect: { status: 'complete', neon: ['first', 'second'] } },
      ],
    },
    { named: { 1: 'a hold still holds, until it is lifted' } },
  ),
  own(
    'an approval in the console',
    {
      policy: policyWith({ approval_channels: ['console'] }),
      plan: mode('good'),
      steps: [{ main: true }, { deliver: true, expect: { status: 'complete' } }],
    },
    {
      acts: {
        1: ({ house }) => {
          const { run, q, digest } = house.memory.items(({ sk }) => sk.startsWith('QUESTION#'))[0] as never;
          const action = { verb: 'approve', run, q, digest } as const;
          return recordAction(house.world(), { login: 'robin', repository, action }, 'click');
        },
      },
    },
  ),
  own(
    'an event and a notification that were refused',
    {
      policy: policyWith({}, { notify: [entryFor('webhook')] }),
      secrets: hookSecrets(),
      plan: mode('good'),
      steps: [{ main: true, undelivered: true }, { deliver: true }, { schedule: 15 }, approve()],
    },
    {
      acts: {
        async 1({ house }) {
          const refuse = (): Promise<never> => Promise.reject(new TypeError('fetch failed'));
          for (let mail = house.queues.take(); mail; mail = house.queues.take()) {
            const ports = { ...house.world(), bus: { publish: refuse }, receivers: { fetch: refuse } };
            await (mail.queue === 'control' ? controlStep(ports, mail.message) : house.deliver(mail));
          }
          const { owner, name } = repository;
          const test = { intent: 'notify-test', environment: '*', notifyTest: {} } as const;
          await sendCommand(stackAs(house.world(), principalOf('kim')), { ...anyCheckout, owner, name, ...test });
        },
      },
    },
  ),
  own('a merge with an invalid policy', {
    policy: policyWith({}),
    plan: mode('good'),
    steps: [
      { main: true, files: { 'lockkeeper.yaml': 'version: 1\nenvironmnts: {}\n' }, expect: { runs: [] } },
      { policy: policyWith({}) },
      { main: true, ...asks },
    ],
  }),
  own(
    'state that has come from PostgreSQL',
    {
      policy: policyWith({}, { state: { store: 'postgres', id: '5d41402abc4b2a76b9719d911017c592' } }),
      plan: mode('good'),
      steps: [{ deliver: true }, { main: true, ...asks }, approve()],
    },
    // What `state copy` does last.
    { acts: { 0: ({ house }) => recordArrival(house.world(), repository.id) } },
  ),
];

const chart = { adapter: 'helm', op: 'release', chart: 'chart', name: 'shop', namespace: 'web' };
const wide = Object.fromEntries(Array.from({ length: 400 }, (_, index) => [`size_${index}`, 'small']));

const stacks: readonly Story[] = [
  own('a wide stack', {
    policy: policyWith({ stacks: {} }),
    plan: stack(wide),
    steps: [{ main: true, ...asks }, approve()],
  }),
  own(
    'a stack that Conftest checks',
    {
      policy: policyWith({ stacks: {}, commands: {}, conftest: { policy: 'policy' } }),
      plan: stack({ size: 'small' }, { setup: 'make' }),
      steps: [{ main: true, files: { 'policy/release.rego': 'package main\n' }, ...asks }, approve()],
    },
    { named: { 0: 'a saved Terraform plan applies' } },
  ),
  own(
    'a state that the tool could not save',
    {
      policy: policyWith({ stacks: {} }),
      plan: stack({ size: 'small' }),
      steps: [{ main: true }, approve('failed'), { deliver: true }, { main: true }],
    },
    {
      acts: {
        1: ({ house }) => {
          const failure = toolFailed('apply-failed', { done: [], notDone: ['thing.size'], unsavedState: 'e30=' });
          house.stacks.instead = (work) =>
            work.do === 'apply' ? { format: 1, toolOutput: '', ...failure } : undefined;
        },
        // The message of the EventBridge rule, which may arrive after the job's outcome was read.
        2: ({ house }) => {
          const variables = [{ name: tokenVariable, value: house.stacks.runner.processes().at(-1)?.token ?? '' }];
          return house.queues.queues.control({ ...controlHeader.toolEnded, variables });
        },
      },
    },
  ),
  own(
    'a chart with a null value',
    {
      policy: policyWith({ stacks: {}, recheck: true }),
      secrets: { KUBECONFIG: fakeKubeconfig('cluster.example.test') },
      plan: [{ id: 'app', ...chart, kubeconfig: { secret: 'env://KUBECONFIG' }, values: { size: '1', limit: null } }],
      steps: [{ main: true, ...asks }, approve()],
    },
    { named: { 0: 'a saved Helm plan applies' } },
  ),
];

const scenarios = `
  adoption/override-by-comment approval/button-approves approval/comment-approves approval/new-request-for-stale-plan
  checks/merge-queue checks/waiting dashboard/request-repairs decisions/cancelled-by-comment decisions/withdrawn
  drift/accepted-by-comment drift/scan-finds-an-edit events/rerun-check exec/command-destroy handover/comments
  handover/forget handover/retire holds/by-hand-quorum holds/by-hand-soak http/list-unmanaged manual/confirmed-by-comment
  migrations/recreate-both partial/before-the-merge partial/manual-step policy/frozen-until previews/cap
  previews/label previews/paths-change promotion/hotfix-soaks promotion/hotfix-undone providers/retry-after publishing/refused-writes
  restore/default review-once/code rollback/settings-and-database scopes/missed-close-event sharing/forget-shared
  wait-for/preview`;

export const stories: readonly Story[] = [
  ...releases,
  ...stacks,
  existing('promotion/soak.yaml', { 1: 'a soak ends, and production follows' }),
  existing('exec/preview.yaml'),
  ...scenarios
    .trim()
    .split(/\s+/)
    .map((name) => existing(`${name}.yaml`)),
];
