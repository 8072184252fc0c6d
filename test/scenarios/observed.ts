/** Collects a step's results in the shape that expectations use. */

import { demo } from '../../infra/simulator/seed.ts';
import { textOf } from '../../infra/simulator/slack/block-kit.ts';
import type { LoggedRequest } from '../../infra/simulator/wire/log.ts';
import { anyReader } from '../../shared/advice/reader.ts';
import { problemSentences } from '../../shared/advice/sentences.ts';
import { hasPurpose, scanOf, selectedBy } from '../../shared/model/run/purpose/purpose.ts';
import type { LineReport, RunReport } from '../../shared/model/run/report.ts';
import { type Run, runScope } from '../../shared/model/run/run.ts';
import { readLedger } from '../../shared/store/ledger/ledger-line.ts';
import { readLog } from '../../shared/store/runs/run-log.ts';
import { type Outcome, requestedDigests, type ScenarioFixture } from './fixture.ts';

export interface Baseline {
  readonly versions: ReadonlyMap<string, string>;
  /** Number of the last request the cloud had seen. */
  readonly request: number;
  readonly logged: number;
  readonly commands: number;
}

export function takeBaseline({ house }: ScenarioFixture): Baseline {
  return {
    versions: new Map(house.runs().map((run) => [run.id, run.version])),
    request: house.sim.requests().at(-1)?.at ?? 0,
    logged: house.log.length,
    commands: house.commands.ran().length,
  };
}

export interface Observed {
  readonly outcome: Outcome;
  /** Runs that the step created or changed, oldest first. */
  readonly runs: readonly Run[];
  readonly run: Run | undefined;
  readonly report: RunReport | undefined;
  readonly writes: readonly LoggedRequest[];
  readonly requests: readonly LoggedRequest[];
  readonly ran: readonly string[];
  readonly ledger: Readonly<Record<string, readonly string[]>>;
  readonly log: string;
  /** The run's number of approval requests, and its `plan.stale` log entries. */
  readonly questions: number;
  readonly stale: readonly string[];
  /** The run's own log and what is recorded of its lines, as JSON. */
  readonly runLog: string;
}

const isRead = ({ method }: LoggedRequest): boolean => method === 'GET' || method === 'HEAD';

/** The scan of the lines with findings that follows a run. Expectations are about that run. */
export function isFollowUpScan(run: Run, others: readonly Run[]): boolean {
  const scan = scanOf(run);
  return scan?.lines !== undefined && others.some(({ id }) => id === scan.slot);
}

export async function observeStep(fixture: ScenarioFixture, outcome: Outcome, was: Baseline): Promise<Observed> {
  const { house } = fixture;
  const runs = house.runs().filter((run) => was.versions.get(run.id) !== run.version);
  const run = runs.findLast((one) => !isFollowUpScan(one, runs));
  const requests = house.sim
    .requests({ since: was.request })
    .filter(({ provider }) => provider !== 'github' && provider !== 'slack');
  const lines = run ? await readLedger(house.memory.table, runScope(run)) : [];
  return {
    outcome,
    runs,
    run,
    report: run && house.report(run.id),
    requests,
    ran: house.commands.ran().slice(was.commands),
    writes: requests.filter((request) => !isRead(request) && !request.locked),
    ledger: Object.fromEntries(
      lines.map(({ line, entries }) => [
        line,
        entries
          .toSorted((a, b) => (a.sequence < b.sequence ? -1 : 1))
          .map((entry) => `${entry.createdBy} ${entry.key}`),
      ]),
    ),
    ...(run ? approvalHistory(fixture, run.id) : { questions: 0, stale: [] }),
    log: house.log.slice(was.logged).join('\n'),
    runLog: JSON.stringify(
      run ? [...(await readLog(house.memory, run.id)), ...(await house.lines(run.id)).map(({ result }) => result)] : [],
    ),
  };
}

/** The public fields of `plan.stale`, in output order. */
const staleFields = ['step', 'cause', 'approved', 'replanned', 'differs', 'moved'] as const;

function approvalHistory(fixture: ScenarioFixture, run: string): Pick<Observed, 'questions' | 'stale'> {
  const items = fixture.house.memory.items();
  const digests = requestedDigests(fixture);
  const named = (text: string): string =>
    digests.reduce((rest, digest, at) => rest.replaceAll(digest, `#${at + 1}`), text);
  const stops = items
    .filter(({ pk, sk }) => pk === `RUN#${run}` && sk.startsWith('STALE#'))
    .toSorted((a, b) => Number(a['round']) - Number(b['round']));
  return {
    questions: items.filter(({ sk }) => sk.startsWith(`QUESTION#${run}#`)).length,
    stale: stops.map((stop) =>
      named(
        JSON.stringify(
          Object.fromEntries(staleFields.filter((field) => field in stop).map((field) => [field, stop[field]])),
        ),
      ),
    ),
  };
}

export const runStatus = (run: Run | undefined): string | undefined =>
  run?.phase === 'done' || run?.phase === 'waiting' ? run.outcome : run?.phase;

/** Excludes seeded resources. */
export function providerResources({ house }: ScenarioFixture) {
  const neon = house.sim.stateOf('neon');
  const vercel = house.sim.stateOf('vercel');
  const clerk = house.sim.stateOf('clerk');
  const rest = house.sim.stateOf('rest');
  const seeded = new Set(['kQ8sLw2mZx4Tn6Vb']);
  return {
    neon: neon.projects
      .flatMap(({ branches }) => branches.flatMap(({ name, isDefault }) => (isDefault ? [] : [name])))
      .sort(),
    vercel: Object.fromEntries(
      vercel.projects
        .flatMap(({ name, variables }, at) =>
          variables.map((one) => (at === 0 ? one : { ...one, key: `${name}:${one.key}` })),
        )
        .filter(({ id }) => !seeded.has(id))
        .map(({ key, target, customEnvironmentIds = [], gitBranch, value }) => [
          `${key}@${[...target, ...customEnvironmentIds].join('+')}${gitBranch === undefined ? '' : `/${gitBranch}`}`,
          value,
        ]),
    ),
    clerk: clerk.redirects
      .map(({ url }) => url)
      .filter((url) => url !== demo.clerkRedirect)
      .sort(),
    rest: Object.fromEntries(
      rest.objects.filter(({ deleted }) => !deleted).map(({ path, body }) => objectOf(path, body)),
    ),
  };
}

/** Replaces a generated id in the path with the object's name. */
function objectOf(path: string, { id, token: _token, ...body }: Record<string, unknown>): [string, unknown] {
  return [typeof id === 'string' ? path.replace(id, String(body['name'] ?? 'unnamed')) : path, body];
}

/** The latest comment and check for the run or current pull request. A pushed commit uses the most recently merged pull request. */
export function githubOutput({ house, pulls, on }: ScenarioFixture, run: Run | undefined) {
  const [repository] = house.sim.stateOf('github').repositories;
  // Comments and button clicks can get a reply without starting a run.
  const current =
    run && !hasPurpose(run, 'merge-preview') ? (selectedBy(run).replyTo ?? run.pullRequest) : pulls.get(on)?.number;
  const pull = current || repository?.pulls.findLast(({ merged }) => merged)?.number;
  const sha = run?.commit ?? pulls.get(on)?.sha;
  const check = repository?.checks.findLast(
    (one) => one.sha === sha && (run === undefined || one.externalId === run.id),
  );
  return {
    comment:
      repository?.comments.filter((one) => one.issue === pull && one.author.endsWith('[bot]')).at(-1)?.body ?? '',
    check: {
      conclusion: check?.conclusion ?? check?.status,
      title: check?.title ?? '',
      text: `${check?.summary ?? ''}\n${check?.text ?? ''}`,
    },
  };
}

export const textOfLine = ({ id, problem }: LineReport): string =>
  problem ? problemSentences(problem, { ...anyReader, line: id, run: '<run>' }) : '';

/** The newest card, the number of cards, thread replies, the newest notice of a hold or soak, and the last ephemeral message. */
export function slackOutput({ house }: ScenarioFixture) {
  const { channels, whispers } = house.sim.stateOf('slack');
  const messages = channels.flatMap((channel) => channel.messages);
  const notices = messages.filter(({ blocks }) => /"lockkeeper:(hold|soak)-/.test(JSON.stringify(blocks)));
  const ofRuns = messages.filter((one) => !notices.includes(one));
  const cards = ofRuns.filter(({ thread }) => thread === undefined);
  const replies = ofRuns.filter(({ thread }) => thread !== undefined);
  return {
    card: textOf(cards.at(-1)?.blocks),
    cards: cards.length,
    holdNotice: textOf(notices.at(-1)?.blocks),
    replies: replies.map(({ text }) => text).join('\n'),
    whisper: whispers.at(-1)?.text ?? '',
  };
}
