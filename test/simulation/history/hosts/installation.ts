/** An installation: the deployed handlers, adapters and GitHub client on in-memory stores and the provider simulator. */

import { createHash } from 'node:crypto';
import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { runResult } from '../../../../functions/cli/output/run-result.ts';
import { apiUrls } from '../../../../infra/simulator/api-urls.ts';
import { controlOf } from '../../../../infra/simulator/control.ts';
import { deliveryHeaders } from '../../../../infra/simulator/github/deliver.ts';
import type { Repository as HostedRepository } from '../../../../infra/simulator/github/state.ts';
import type { Webhook } from '../../../../infra/simulator/github/webhook.ts';
import { opBinder } from '../../../../shared/adapters/bind.ts';
import { registry } from '../../../../shared/adapters/registry.ts';
import { type Problem, problemOf } from '../../../../shared/errors/error.ts';
import { reportOfJson } from '../../../../shared/model/run/report-codec.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { decodeRun } from '../../../../shared/model/run/run-codec.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { scanDocument } from '../../../../shared/reporting/drift/scan-document.ts';
import type { Ports, Timing } from '../../../../shared/runtime/ports.ts';
import { findingsCodec, findingsKey } from '../../../../shared/store/scans/store-findings.ts';
import { commandKey } from '../../../../shared/table/keys.ts';
import { awsAccess } from '../../../contract/aws-access.ts';
import { stackAs } from '../../../support/harness/cli-api.ts';
import { handlersOf, webhookSecret } from '../../../support/harness/handlers.ts';
import { createHarness, type Harness } from '../../../support/harness/harness.ts';
import { hookSecrets } from '../../../support/harness/notifications.ts';
import { createPoller } from '../../../support/harness/poller.ts';
import { consoleUrl, unlinkedMessages } from '../../../support/invariants/console-links.ts';
import { fakeKubeconfig } from '../../../support/ports/fake-clusters.ts';
import { manualClock } from '../../../support/ports/manual-clock.ts';
import type { ReceivedMessage } from '../../../support/ports/redelivery.ts';
import type { Random } from '../../interleaving/random.ts';
import { ciCheck, minute, withGates } from '../model/gates.ts';
import type { RepositoryEvent } from '../model/move.ts';
import { type Person, principalOf, roles } from '../model/people.ts';
import { type Commit, previewLabel, type Repository } from '../model/repository.ts';
import { filesOf } from '../model/tree.ts';
import { actorOf, deedOf } from './actor.ts';
import { openChannels } from './channels.ts';
import { untrueDeployments, withDeployments } from './deployments.ts';
import { directCloud } from './direct-cloud.ts';
import { installFakeTool, stateFolder } from './fake-tool.ts';
import { cachedGitHub } from './github.ts';
import { handEdits, setVariable } from './hand-edits.ts';
import type { Actor, Host, Resources, Watcher } from './host.ts';
import { watchNotifications, withNotify } from './notifications.ts';
import { overLimit, untended, withPreviewRules } from './previews.ts';
import { sendCommandLine } from './remote-command.ts';
import { prepareProviders, providerResources } from './resources.ts';
import { directInventory, unconverged } from './sweeps.ts';
import { installTroubles } from './trouble.ts';

const timing: Timing = {
  leaseTtl: 900_000,
  skew: 30_000,
  functionTimeout: 100_000,
  storeTimeout: 5_000,
  httpTimeout: 30_000,
};

/** Turns a livelock into a failure. */
const maxDeliveries = 5_000;

interface Delivery {
  readonly hook: Webhook;
  readonly id: string;
  readonly delivered?: (() => void) | undefined;
}

export async function openInstallation(repositories: readonly Repository[], watcher: Watcher): Promise<Host> {
  const clock = manualClock(Date.UTC(2026, 1, 2, 8));
  const direct = directCloud(clock.now);
  const { cloud, fetch, deadline } = direct;
  const control = controlOf(cloud);
  const github = cachedGitHub(direct, clock);
  const harness: Harness = createHarness('installation', { clock, timing, registry, overridePorts });
  const { memory, queues, bucket } = harness;
  const handlers = handlersOf(harness, { allows: () => true });
  const poller = createPoller(queues, clock, handlers.jobs, (6 * timing.functionTimeout) / 1000);
  const tool = installFakeTool(harness);
  const troubles = installTroubles(
    harness,
    clock.now,
    (trouble) => {
      const run = runOfMail(poller.current());
      watcher.struck(trouble, run && actorIn(run));
    },
    () => runOfMail(poller.current())?.kind === 'drift',
  );
  const falseNotifications = watchNotifications(harness);
  const resources = (): Resources => new Map([...providerResources(cloud.state), ...tool.resources()]);
  const shas = new Map<Commit, string>();
  const commits = new Map<string, Commit>();
  const [waiting, delivered]: [Delivery[], Delivery[]] = [[], []];
  /** The commands that the installation has yet to process, and whom to tell if it accepts them. */
  const commands = new Map<string, (() => void) | undefined>();
  const begun = new Set<string>();
  const reported = new Map<string, string>();
  let [seenWrites, seenLogs, hooks] = [0, 0, 0];
  let shuffle: Random | undefined;
  let interrupted = false;
  let lost = 0;
  let shownWrites = 0;
  let sweptAt = clock.now();

  function overridePorts({ redactor }: Ports): Partial<Ports> {
    return {
      table: memory.table,
      queues: queues.queues,
      objects: bucket.objects,
      codeHost: { ...github.codeHost, inventory: directInventory(() => cloud.state.github.repositories, clock.now) },
      serves: () => true,
      consoleUrl,
      secrets: {
        resolve: async (...asked) => ({
          found: true,
          value: JSON.stringify(asked).includes('KUBECONFIG')
            ? fakeKubeconfig('one')
            : (hookSecrets()['name' in asked[1] ? asked[1].name : ''] ?? 'a-provider-credential'),
        }),
      },
      bindOp: opBinder({
        baseUrls: apiUrls(cloud.urls),
        aws: awsAccess('a-role-credential'),
        simulatedApis: cloud.urls.rest,
        redact: redactor.mask,
        registerSecret: redactor.register,
        clock,
        timeoutMs: timing.httpTimeout,
        fetch: providerFetch as typeof fetch,
        deadline,
      }),
    };
  }

  /** Sometimes lets other functions work between a job's reads and its write. */
  async function providerFetch(url: URL, init: RequestInit): Promise<Response> {
    if (init.method !== 'GET' && !interrupted && shuffle?.chance(0.3)) {
      interrupted = true;
      observe(poller.current());
      for (let left = 1 + shuffle.below(8); left > 0 && (await deliverReady());) left -= 1;
      interrupted = false;
    }
    const run = init.method === 'GET' ? undefined : runOfMail(poller.current());
    if (run?.phase === 'applying' && ['apply', 'rollback'].includes(deedOf(run)) && troubles.refusesWrite())
      return Response.json({ message: 'Refused.' }, { status: 400 });
    if (troubles.refusesRead()) return Response.json({ message: 'Refused.' }, { status: 403 });
    return fetch(url, init);
  }

  prepareProviders(control);
  Object.assign(cloud.state.github.settings, { writesDeployments: true, unlimited: true });
  const [template] = cloud.state.github.repositories.splice(0) as [HostedRepository];
  const hosted = new Map<Repository, HostedRepository>();
  for (const [index, repository] of repositories.entries()) {
    const place = { ...structuredClone(template), id: template.id + index, name: repository.name };
    if (repository.gated || repository.scans) place.people = roles;
    cloud.state.github.repositories.push(place);
    hosted.set(repository, place);
    place.branches['main'] = shaOf(repository, repository.main.tip);
  }

  function hostedOf(repository: Repository): HostedRepository {
    return hosted.get(repository) as HostedRepository;
  }

  function shaOf(repository: Repository, commit: Commit): string {
    const known = shas.get(commit);
    if (known) return known;
    const parents = [commit.parent, commit.merges].flatMap((one) => (one ? shaOf(repository, one) : []));
    const sha = createHash('sha1').update(String(shas.size)).digest('hex');
    const backend = { folder: `${stateFolder}/${repository.name}` };
    const committed = withGates(
      withPreviewRules(filesOf(commit.tree, repository, backend), repository.previews),
      repository,
      commit,
    );
    const files = repository.gated !== undefined || repository.previews ? withDeployments(committed) : committed;
    const author = (commit.merges ? commit.mergedBy : commit.by) ?? 'kim';
    hostedOf(repository).commits[sha] = {
      sha,
      message: 'Change the plan',
      at: clock.now(),
      author,
      parents,
      files: repository.gated ? withNotify(files) : files,
    };
    shas.set(commit, sha);
    commits.set(sha, commit);
    return sha;
  }

  function announce(hook: Webhook, delivered?: () => void): void {
    waiting.push({ hook, id: `delivery-${++hooks}`, delivered });
  }

  function publish(repository: Repository, { event, branch }: RepositoryEvent, sender: Person = 'kim'): void {
    const place = hostedOf(repository);
    const which = { repository: String(place.id), number: branch.pullRequest ?? 0 };
    const byAuthor = { ...which, sender: branch.author ?? 'kim' };
    const pull = place.pulls.find(({ number }) => number === which.number);
    clock.advance(60_000);
    github.changed();
    if (event === 'deleted') delete place.branches[branch.name];
    else if (event === 'moved') {
      const before = place.branches[branch.name] ?? '';
      place.branches[branch.name] = shaOf(repository, branch.tip);
      if (branch === repository.main)
        announce(control.webhook('push', { repository: which.repository, before, sender }));
      if (!pull?.open) return;
      if (branch.tip.parent !== commits.get(before)) pull.events = [...(pull.events ?? []), 'head_ref_force_pushed'];
      pull.head = shaOf(repository, branch.tip);
      announce(control.webhook('pull_request.synchronize', { ...byAuthor, before }));
    } else if (event === 'opened') {
      const opened = { branch: branch.name, labels: [previewLabel], author: byAuthor.sender };
      control.edit('github.open', { repository: which.repository, ...opened });
      announce(control.webhook('pull_request.opened', byAuthor));
    } else if (event === 'relabelled') {
      control.edit('github.editPull', { ...which, labels: branch.unlabelled ? [] : [previewLabel] });
      const kind = branch.unlabelled ? 'pull_request.unlabeled' : 'pull_request.labeled';
      announce(control.webhook(kind, { ...which, label: previewLabel }));
    } else if (event === 'reopened') {
      control.edit('github.reopen', which);
      announce(control.webhook('pull_request.reopened', byAuthor));
    } else {
      control.edit('github.close', { ...which, merged: event === 'merged' });
      const { tip } = repository.main;
      if (pull && event === 'merged')
        Object.assign(pull, {
          mergedBy: sender,
          mergedAs: { commit: shaOf(repository, tip), base: shaOf(repository, tip.parent ?? tip) },
        });
      announce(control.webhook('pull_request.closed', { ...which, sender }));
    }
  }

  const runOf = (id: string | undefined): Run | undefined => {
    const item = id === undefined ? undefined : memory.peek(`RUN#${id}`, 'META');
    return item?.['item'] === 'run' ? decodeRun(item) : undefined;
  };

  const runOfMail = (mail: ReceivedMessage | undefined): Run | undefined =>
    runOf(mail && 'run' in mail.message ? mail.message.run : undefined);

  const actorIn = (run: Run): Actor =>
    actorOf(run, repositories.find(({ name }) => name === run.repository.name) as Repository, commits.get(run.commit));

  /** Tells the watcher what a delivery did. */
  function observe(mail: ReceivedMessage | undefined): void {
    const worker = runOfMail(mail);
    watcher.worked(worker && actorIn(worker), resources());
    if (worker && !begun.has(worker.id)) watcher.started(worker.request.purpose.name);
    if (worker) begun.add(worker.id);
    const touched = new Set(
      memory.writes
        .slice(seenWrites)
        .flatMap(({ key }) => (key.sk === 'META' && key.pk.startsWith('RUN#') ? [key.pk.slice(4)] : [])),
    );
    seenWrites = memory.writes.length;
    for (const id of touched) report(runOf(id));
    for (const id of touched) reportScan(runOf(id));
    showDashboard();
    for (const [id, accepted] of commands) {
      const { pk, sk } = commandKey(id);
      const record = memory.peek(pk, sk);
      if (record?.['status'] !== 'recorded') commands.delete(id);
      if (record?.['problem']) watcher.refused(record['problem'] as Problem);
      else if (!commands.has(id)) accepted?.();
    }
    for (const { level, message, fields } of harness.logged.slice(seenLogs))
      if (level === 'error') watcher.refused({ code: 'INTERNAL', message: `${message} ${JSON.stringify(fields)}` });
    seenLogs = harness.logged.length;
    checkPreviews(overLimit);
  }

  function checkPreviews(check: typeof overLimit): void {
    for (const [{ previews }, place] of hosted)
      for (const message of previews ? check(place, memory.items(), previews) : [])
        watcher.refused({ code: 'INTERNAL', message });
  }

  function report(run: Run | undefined): void {
    const body =
      run?.progress.report !== undefined && (run.phase === 'done' || run.phase === 'awaiting')
        ? bucket.bodies(run.progress.report).at(-1)
        : undefined;
    if (!run || body === undefined || reported.get(run.id) === body) return;
    reported.set(run.id, body);
    const report = reportOfJson(body);
    const flags = {
      sim: false,
      local: false,
      stateDir: '.lockkeeper',
      installation: 'lockkeeper',
      plan: run.plan.path,
    };
    let printed: string | undefined;
    const text = (): string =>
      (printed ??= runResult(report, flags).text({ paint: painter(false), colour: false, width: 1000 }));
    watcher.reported({ actor: actorIn(run), commit: commits.get(run.commit), report, text });
  }

  function reportScan(run: Run | undefined): void {
    const key = findingsKey(run?.id ?? '');
    const body = run?.kind === 'drift' && run.phase === 'done' ? bucket.bodies(key).at(-1) : undefined;
    if (body === undefined || reported.has(key)) return;
    reported.set(key, body);
    const findings = findingsCodec.decode(JSON.parse(body));
    const { records } = scanDocument(findings);
    const { plan, environment, lines } = findings;
    watcher.scanned({ run: findings.run, plan, environment, lines: lines.map(({ id }) => id), records });
  }

  function showDashboard(): void {
    const { writes, kept, body } = github.written.issues;
    const issue = kept.at(-1);
    if (issue && writes > shownWrites) watcher.shown(body(issue.number));
    shownWrites = writes;
  }

  /** Delivers a webhook or a message that is due. Returns false if there is none. */
  async function deliverReady(): Promise<boolean> {
    const due = queues.waiting().filter(({ at }) => at <= clock.now()).length;
    if (due + waiting.length === 0) return false;
    const index = shuffle?.below(due + waiting.length) ?? 0;
    if (index < due) {
      const mail = queues.takeAt(index) as ReceivedMessage;
      if (shuffle?.chance(0.03)) queues.deliver(mail);
      await poller.deliver(mail);
      observe(mail);
      return true;
    }
    const [delivery] = waiting.splice(index - due, 1) as [Delivery];
    const body = JSON.stringify(delivery.hook.payload);
    const request = {
      headers: deliveryHeaders(delivery.hook.event, body, webhookSecret, delivery.id),
      body,
      isBase64Encoded: false,
    };
    await handlers.webhook(request as unknown as APIGatewayProxyEventV2);
    delivery.delivered?.();
    delivered.push({ hook: delivery.hook, id: delivery.id });
    return true;
  }

  async function sweepIfDue(): Promise<void> {
    if (clock.now() < sweptAt + 15 * minute) return;
    sweptAt = clock.now();
    await handlers.schedule('tick');
  }

  const first = repositories[0] as Repository;
  const host: Host = {
    channels: openChannels({
      harness,
      cloud,
      github,
      place: hostedOf(first),
      shaOf: (commit) => shaOf(first, commit),
      announce,
    }),
    resources,
    editByHand: handEdits(resources, setVariable(control, resources), tool.setByHand),
    publish,
    async command(repository, branch, words, user, accepted) {
      const { id, owner, name } = hostedOf(repository);
      const checkout = {
        repository: { id: String(id), owner, name, defaultBranch: 'main' },
        branch: branch.name,
        commit: shaOf(repository, branch.tip),
      };
      clock.advance(60_000);
      try {
        const command = await sendCommandLine(stackAs(harness.world(), principalOf(user)), checkout, words, user);
        if (command === undefined) accepted?.();
        else commands.set(command, accepted);
      } catch (error) {
        watcher.refused(problemOf(error));
      }
    },
    async work(count, random) {
      shuffle = random;
      for (let done = 0; done < count; done += 1) {
        if (done > maxDeliveries) throw new Error(`the queues are not empty after ${maxDeliveries} deliveries`);
        if (await deliverReady()) continue;
        for (const message of await falseNotifications()) watcher.refused({ code: 'INTERNAL', message });
        const next = queues.nextAt();
        if (next === undefined) return;
        // A soak or a closed window ends only when the history lets time pass.
        if (repositories.some(({ gated }) => gated) && next > clock.now() + minute) return;
        // Polling a slow job at its real pace would only cost time.
        clock.set(troubles.isSlow() ? Math.max(next, clock.now() + 2 * minute) : next);
        if (troubles.isSlow()) await sweepIfDue();
      }
    },
    reportCi({ ci: state, commit }) {
      const check = control.edit('github.check', { ref: shaOf(first, commit), name: ciCheck, state });
      github.changed();
      if (state !== 'in_progress') announce(control.webhook('check_run.completed', check));
    },
    trouble: troubles.set,
    remove(repository) {
      const all = cloud.state.github.repositories;
      const [{ id }] = all.splice(all.indexOf(hostedOf(repository)), 1) as [HostedRepository];
      github.removed();
      return String(id);
    },
    redeliver(pick) {
      const earlier = delivered[pick % delivered.length];
      // A new id makes it an event of its own, as when GitHub sends the same news twice.
      if (earlier) waiting.push(pick % 2 === 0 ? earlier : { ...earlier, id: `delivery-${++hooks}` });
    },
    async night() {
      await handlers.schedule('night');
    },
    async idle() {
      await host.work(Number.POSITIVE_INFINITY, shuffle);
      clock.advance(21 * 3_600_000);
      await handlers.schedule('tick');
    },
    now: clock.now,
    async pass(minutes) {
      for (const end = clock.now() + minutes * minute; clock.now() < end;) {
        await host.work(Number.POSITIVE_INFINITY, shuffle);
        clock.set(Math.max(clock.now(), Math.min(end, sweptAt + 15 * minute, queues.nextAt() ?? end)));
        await sweepIfDue();
      }
    },
    async losing(act) {
      const before = waiting.length;
      await act();
      lost += waiting.splice(before).length;
    },
    async converge(random) {
      for (const message of unlinkedMessages(harness, github.written))
        watcher.refused({ code: 'INTERNAL', message: `a message lacks its link to the console: ${message}` });
      for (const message of [...hosted.values()].flatMap((place) => untrueDeployments(place, runOf)))
        watcher.refused({ code: 'INTERNAL', message });
      if (lost === 0 && !repositories.some(({ previews }) => previews)) return;
      lost = 0;
      for (let sweeps = 0; sweeps < 2; sweeps += 1) {
        clock.advance(15 * 60_000);
        await handlers.schedule('tick');
        await host.work(Number.POSITIVE_INFINITY, random);
      }
      checkPreviews(untended);
      const runs = memory
        .items()
        .filter(({ item }) => item === 'run')
        .map(decodeRun)
        .sort((a, b) => a.request.startedAt.localeCompare(b.request.startedAt));
      const withLines = new Set(memory.items(({ sk }) => sk.startsWith('LINE#')).map(({ pk }) => pk));
      const hadLines = ({ id }: Run): boolean => withLines.has(`RUN#${id}`);
      const behind = [...hosted].flatMap(([{ gates }, place]) => unconverged(place, runs, gates.previews, hadLines));
      if (behind.length > 0)
        watcher.refused({ code: 'INTERNAL', message: `two sweeps left ${behind.join(', ')} without its run` });
    },
    close: async () => undefined,
  };
  return host;
}
