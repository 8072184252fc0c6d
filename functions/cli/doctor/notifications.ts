/** Checks the policy's `notify`, and sends the test. */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { TestedReceiver } from '../../../events/notify-test.ts';
import { adviceOf, LockkeeperError, problemOf } from '../../../shared/errors/error.ts';
import { proxySettings } from '../../../shared/http/proxy-settings.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import { distinctReceivers, notifyEntriesOf, receiverName } from '../../../shared/policy/notify.ts';
import { count } from '../../../shared/render/text/labels.ts';
import {
  listUndelivered,
  type Undelivered,
  undeliveredDays,
} from '../../../shared/reporting/publish/notifications/notification-failures.ts';
import { openEndpoint } from '../../../shared/reporting/publish/notifications/post-notification.ts';
import {
  environmentToTest,
  testNotifications,
} from '../../../shared/reporting/publish/notifications/test-notifications.ts';
import { knownRepository } from '../../../shared/store/repositories/known-repository.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { formatUtc } from '../../../shared/time/timestamps.ts';
import { timingOf } from '../../runtime/settings.ts';
import { openLocalBackend } from '../backends/local/backend.ts';
import { openSecretsFile } from '../backends/local/workers/key-file.ts';
import { localReceivers } from '../backends/local/workers/network.ts';
import { localSecretSource } from '../backends/local/workers/secrets.ts';
import { anyCheckout, sendCommand, waitForCommand } from '../backends/remote/command.ts';
import { openInstallation } from '../backends/remote/installation.ts';
import { findRemote } from '../checkout/git/remote.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { resolveCheckout } from '../checkout/release.ts';
import { withoutStateVariables } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';
import type { Invocation, Target } from '../model/input.ts';
import { type Finding, failure, passed, warning } from './report.ts';

export type NotifyCheck = Target & Pick<Invocation, 'env' | 'sendTest'>;

const check = 'notifications';
const guide = 'See docs/guides/console.md#send-notifications.';

/** An error becomes a finding, so that the other checks are still shown. */
export async function notifyFindings(input: NotifyCheck, context: Context): Promise<Finding[]> {
  const { installation } = input;
  try {
    return await (installation ? onInstallation(installation, input, context) : onThisMachine(input, context));
  } catch (error) {
    const problem = problemOf(error);
    const advice = error instanceof LockkeeperError ? adviceOf(problem) : [guide];
    return [
      (input.sendTest ? failure : warning)(check, `not checked: ${context.redactor.mask(problem.message)}`, ...advice),
    ];
  } finally {
    context.reporter.progress.clear();
  }
}

async function onInstallation(name: string, { env, sendTest }: NotifyCheck, context: Context): Promise<Finding[]> {
  const { owner, name: repositoryName } = await findRemote(context.cwd);
  const installation = await openInstallation(name, context.environment);
  const { store } = installation;
  const repository = await knownRepository(store.table, owner, repositoryName);
  const retry = 'The installation tries again by itself, for 24 hours.';
  const history = repository ? undeliveredFindings(await listUndelivered(store, repository.id), retry) : [];
  if (!sendTest) return history;
  const id = await sendCommand(installation, {
    ...anyCheckout,
    owner,
    name: repositoryName,
    intent: 'notify-test',
    environment: env ?? '*',
    notifyTest: definedFields({ environment: env }),
  });
  const { tested = [] } = await waitForCommand(store, id, {
    progress: context.reporter.progress,
    signal: context.signal,
  });
  return [...testFindings(tested, env), ...history];
}

async function onThisMachine(input: NotifyCheck, context: Context): Promise<Finding[]> {
  const { cwd, redactor } = context;
  const { folder, repository } = await resolveCheckout(cwd, context.environment);
  const codeHost = gitCodeHost(folder);
  const policy = await loadPolicy({ codeHost }, repository);
  const variables = withoutStateVariables(context.environment);
  const access = { vault: openSecretsFile(resolve(cwd, input.stateDir)), variables };
  const ports = {
    secrets: localSecretSource(access, variables, { redactor, timing: timingOf({}) }),
    receivers: localReceivers({ codeHost }, { proxies: proxySettings(variables) }),
    redactor,
    clock: systemClock,
    mode: 'postgres',
  } as const;
  const formFindings = () =>
    Promise.all(
      distinctReceivers(notifyEntriesOf(policy, input.env)).map(async (entry): Promise<Finding> => {
        const sender = { repository, policy, environment: input.env ?? environmentToTest(entry) };
        const endpoint = await openEndpoint(ports, sender, entry);
        const name = `notify ${receiverName(entry)}`;
        return 'why' in endpoint
          ? warning(
              name,
              redactor.mask(endpoint.why),
              'A command or job that lacks a valid secret cannot send to this receiver.',
            )
          : passed(name, 'its secrets are valid. To send a test, add --send-test');
      }),
    );
  const test = { repository, policy, environment: input.env, start: ulids().fresh() };
  return [
    ...unmergedFindings(policy, cwd, repository.defaultBranch),
    ...(input.sendTest ? testFindings(await testNotifications(ports, test), input.env) : await formFindings()),
    ...(await localHistory(input, context)),
  ];
}

const unmergedFindings = ({ notify }: Policy, cwd: string, defaultBranch: string): Finding[] =>
  isDeepStrictEqual(notify, readPolicyFile(cwd)?.policy?.notify)
    ? []
    : [
        warning(
          check,
          `\`notify\` in the working tree is not the one on ${defaultBranch}, which counts`,
          'Merge and push the change.',
        ),
      ];

/** The state's own checks say why it cannot be read. */
async function localHistory(input: NotifyCheck, context: Context): Promise<Finding[]> {
  try {
    const backend = await openLocalBackend({ ...input, command: 'doctor' }, context);
    const undelivered = await backend.read(({ store, repository }) => listUndelivered(store, repository.id));
    return undeliveredFindings(
      undelivered,
      'The next apply or scan in the same environment tries again, if it is within 24 hours.',
    );
  } catch (error) {
    context.log('cannot list the undelivered notifications', error);
    return [];
  }
}

function testFindings(tested: readonly TestedReceiver[], environment: string | undefined): Finding[] {
  const where = environment === undefined ? '' : ` for ${environment}`;
  if (tested.length === 0)
    return [
      failure(check, `the policy on the default branch has no receiver${where}`, `Add one under \`notify\`. ${guide}`),
    ];
  return tested.map(({ receiver, why }) =>
    why === undefined
      ? passed(`notify ${receiver}`, 'accepted the test')
      : failure(`notify ${receiver}`, why, `Correct the secret or the receiver, then send the test again. ${guide}`),
  );
}

/** @param retry a sentence that says what sends them again. */
function undeliveredFindings(undelivered: readonly Undelivered[], retry: string): Finding[] {
  if (undelivered.length === 0) return [passed('undelivered notifications', `none in ${undeliveredDays} days`)];
  return [...Map.groupBy(undelivered, ({ receiver }) => receiver)].map(([receiver, all]) => {
    const { topic, run, why, at } = all[0] as Undelivered;
    const waiting = all.filter(({ isFinal }) => !isFinal).length;
    return warning(
      `undelivered to ${receiver}`,
      `${count(all.length, 'notification')}, of which ${waiting} will be tried again. Latest: ${topic}${run ? ` of run ${run.slice(0, 12)}` : ''}, at ${formatUtc(at)}: ${why}`,
      'Correct the secret or the receiver.',
      { verb: 'doctor', flags: { 'send-test': true }, to: 'check that', note: 'It sends only a test.' },
      ...(waiting > 0 ? [`${retry} This note counts each until it arrives.`] : []),
      ...(waiting < all.length
        ? [`One that was given up is not sent again, and is listed for ${undeliveredDays} days.`]
        : []),
    );
  });
}
