/** Returns one message for each difference between the expected and actual result. */

import { demo } from '../../infra/simulator/seed.ts';
import { covers } from '../../infra/simulator/wire/glob.ts';
import { anyReader } from '../../shared/advice/reader.ts';
import { driftMessage } from '../../shared/advice/report.ts';
import { hintOf } from '../../shared/advice/sentences.ts';
import type { Problem } from '../../shared/errors/error.ts';
import { reportCodec } from '../../shared/model/run/report-codec.ts';
import { painter } from '../../shared/render/terminal/paint.ts';
import { countChecked, dashboardComments, dashboardIssueOf, dashboardRequestsOf, rowsOf } from './dashboard.ts';
import { differences, partDifferences } from './differences.ts';
import type { Expectation } from './expectation.ts';
import type { ScenarioFixture } from './fixture.ts';
import { liveDeployment } from './live-deployment.ts';
import { githubOutput, type Observed, providerResources, runStatus, slackOutput, textOfLine } from './observed.ts';
import { driftStatesOf, findingsOf, noticesIn } from './scans.ts';

export function checkExpectation(fixture: ScenarioFixture, expected: Expectation, actual: Observed): string[] {
  return [
    ...checkCommand(expected, actual),
    ...checkRun(expected, actual),
    ...checkLines(expected, actual),
    ...checkProviders(fixture, expected, actual),
    ...checkScans(fixture, expected, actual),
    ...checkGitHub(fixture, expected, actual),
    ...checkCheckRuns(fixture, expected),
    ...checkEarlierMessages(fixture, expected),
    ...checkSlack(fixture, expected),
    ...checkDashboard(fixture, expected),
    ...partDifferences(expected.log, actual.log, 'log'),
    ...partDifferences(expected.runLog, actual.runLog, 'runLog'),
    ...codeDifferences(expected.codes ?? [], actual),
  ];
}

function checkDashboard(
  fixture: ScenarioFixture,
  { rows, dashboard, checked, dashboardRequests, dashboardReplies }: Expectation,
): string[] {
  return [
    ...(rows === undefined ? [] : differences(rows, rowsOf(fixture), 'rows')),
    ...(dashboard === undefined ? [] : partDifferences(dashboard, dashboardIssueOf(fixture).body, 'dashboard')),
    ...(checked === undefined ? [] : differences(checked, countChecked(fixture), 'checked')),
    ...(dashboardRequests === undefined
      ? []
      : differences(dashboardRequests, dashboardRequestsOf(fixture), 'dashboardRequests')),
    ...(dashboardReplies === undefined
      ? []
      : partDifferences(dashboardReplies, dashboardComments(fixture), 'dashboardReplies')),
  ];
}

function codeDifferences(codes: readonly string[], { run, report, runLog, log, outcome }: Observed): string[] {
  const text = `${JSON.stringify([run, report, outcome.answer?.document])}${runLog}${log}`;
  return codes
    .filter((code) => !text.includes(`"code":"${code}"`))
    .map((code) => `codes: ${code} is not in the result, run, report or logs`);
}

function checkCommand({ exit, code, says, http }: Expectation, { outcome }: Observed): string[] {
  const { answer, problem } = outcome;
  const printed = answer?.text({ paint: painter(false), colour: false, width: 100 }) ?? '';
  return [
    ...differences(exit, outcome.exit, 'exit'),
    ...differences(code, problem?.code, 'code'),
    ...partDifferences(says, `${printed}\n${problem?.message ?? ''} ${problem ? hintOf(problem) : ''}`, 'says'),
    ...differences(http, outcome.http, 'http'),
  ];
}

function problemDifferences(expected: Expectation['problem'], actual: Problem | undefined, at: string): string[] {
  if (expected === undefined) return [];
  if (expected === null || typeof expected === 'string') return differences(expected, actual?.code, at);
  return [
    ...differences(expected.code, actual?.code, `${at}.code`),
    ...partDifferences(expected.says, actual?.message ?? '', `${at}.says`),
    ...partDifferences(expected.hint, actual ? hintOf(actual) : '', `${at}.hint`),
  ];
}

function checkRun(expected: Expectation, { run, runs, report, ledger, questions, stale }: Observed): string[] {
  const { kind, environment, scope, round } = expected;
  const { notUndone, kept, managed, tookOver, stops } = expected;
  return [
    ...differences(expected.status, runStatus(run), 'status'),
    ...differences(expected.runs, runs.map(runStatus), 'runs'),
    ...differences({ kind, environment, scope, round }, run ?? {}, 'run'),
    ...problemDifferences(expected.problem, run?.progress.problem ?? report?.problem, 'problem'),
    ...differences({ notUndone, kept, managed, stops }, reportCodec.encode(report ?? {}), ''),
    ...(tookOver === undefined ? [] : differences(tookOver === null ? null : '*', report?.tookOver, 'tookOver')),
    ...differences(expected.questions, questions, 'questions'),
    ...differences(expected.stale, stale, 'stale'),
    ...differences(expected.report, report && reportCodec.encode(report), 'report'),
    ...differences(expected.ledger, ledger, 'ledger'),
    ...(expected.warnings === undefined ? [] : warningDifferences(expected.warnings, report?.warnings ?? [])),
    ...(expected.drift === undefined ? [] : driftDifferences(expected.drift, managedOnly(report?.drift ?? []))),
  ];
}

function warningDifferences(
  expected: NonNullable<Expectation['warnings']>,
  actual: readonly NonNullable<Problem | undefined>[],
): string[] {
  if (expected.length !== actual.length)
    return [
      `warnings: expected ${expected.length}, was ${JSON.stringify(actual.map(({ code, message }) => [code, message]))}`,
    ];
  return expected.flatMap((one, index) => problemDifferences(one, actual[index], `warnings[${index}]`));
}

type Drift = NonNullable<Observed['report']>['drift'];

/** Sorts by kind and key, and drops seeded resources. */
const managedOnly = (drift: Drift): Drift =>
  drift
    .filter(({ resource: { key } }) => !seeded.has(key))
    .toSorted((a, b) => (`${a.kind} ${a.resource.key}` < `${b.kind} ${b.resource.key}` ? -1 : 1));

const seeded: ReadonlySet<string> = new Set([
  `redirect:${demo.clerkRedirect}`,
  ...['preview', 'production', 'development'].map((target) => `env:${target}:*:NEXT_PUBLIC_SITE_NAME`),
]);

function driftDifferences(expected: NonNullable<Expectation['drift']>, actual: Drift): string[] {
  if (expected.length !== actual.length)
    return [`drift: expected ${expected.length} items, was ${JSON.stringify(actual)}`];
  return expected.flatMap(({ says, key, ...plain }, index) => {
    const item = actual[index];
    const at = `drift[${index}]`;
    return [
      ...differences(plain, item, at),
      ...differences(key, item?.resource.key, `${at}.key`),
      ...partDifferences(says, item ? driftMessage(item, anyReader) : '', `${at}.says`),
    ];
  });
}

function checkLines({ lines = {} }: Expectation, { report }: Observed): string[] {
  return Object.entries(lines).flatMap(([id, wanted]) => {
    const line = report?.lines.find((one) => one.id === id);
    const at = `lines.${id}`;
    if (!line)
      return [`${at}: not in the report, which has ${report?.lines.map((one) => one.id).join(', ') || 'none'}`];
    if (typeof wanted === 'string')
      return differences(wanted, line.status, `${at}.status`).map((text) => `${text} ${textOfLine(line)}`);
    const { code, says, changes, report: more, ...plain } = wanted;
    return [
      ...differences(plain, line, at).map((text) => `${text} ${textOfLine(line)}`),
      ...differences(code, line.problem?.code, `${at}.code`),
      ...partDifferences(says, textOfLine(line), `${at}.says`),
      ...partDifferences(changes, JSON.stringify(line.changes), `${at}.changes`),
      ...differences(more, line, at),
    ];
  });
}

function checkProviders(
  fixture: ScenarioFixture,
  expected: Expectation,
  { writes, requests, ran }: Observed,
): string[] {
  const { neon, vercel, clerk, rest } = expected;
  const sent = writes.map(({ method, path }) => `${method} ${path}`);
  const count =
    typeof expected.writes === 'number'
      ? differences(expected.writes, sent.length, 'writes').map((text) => `${text}: ${sent.join(', ')}`)
      : [];
  return [
    ...count,
    ...(Array.isArray(expected.writes) ? orderDifferences(expected.writes, writes) : []),
    ...differences(expected.asked, [...new Set(requests.map(({ provider }) => provider))].sort(), 'asked'),
    ...differences(expected.requests, requests.length, 'requests'),
    ...differences({ ran: expected.ran }, { ran }, ''),
    ...differences({ neon, clerk }, providerResources(fixture), ''),
    ...differences(expected.live, expected.live && liveDeployment(fixture), 'live'),
    ...differences(vercel, providerResources(fixture).vercel, 'vercel'),
    ...objectDifferences(rest, providerResources(fixture).rest),
  ];
}

function objectDifferences(expected: Expectation['rest'], actual: Record<string, unknown>): string[] {
  if (expected === undefined) return [];
  return [
    ...differences(Object.keys(expected).sort(), Object.keys(actual).sort(), 'rest'),
    ...differences(expected, actual, 'rest'),
  ];
}

function orderDifferences(expected: readonly string[], writes: Observed['writes']): string[] {
  const sent = writes.map(({ method, path }) => `${method} ${path}`);
  const fits =
    expected.length === sent.length &&
    expected.every((rule, index) => covers(rule, writes[index]?.method ?? '', writes[index]?.path ?? ''));
  return fits ? [] : [`writes: expected\n    ${expected.join('\n    ')}\n  was\n    ${sent.join('\n    ')}`];
}

function checkSlack(fixture: ScenarioFixture, { card, cards, replies, whisper, holdNotice }: Expectation): string[] {
  const shown = slackOutput(fixture);
  return [
    ...partDifferences(card, shown.card, 'card'),
    ...differences(cards, shown.cards, 'cards'),
    ...partDifferences(replies, shown.replies, 'replies'),
    ...partDifferences(holdNotice, shown.holdNotice, 'holdNotice'),
    ...partDifferences(whisper, shown.whisper, 'whisper'),
  ];
}

function checkScans(
  fixture: ScenarioFixture,
  { findings, found, notices }: Expectation,
  { runs, log }: Observed,
): string[] {
  const scan = runs.findLast(({ request }) => request.intent === 'drift');
  const kept = driftStatesOf(fixture);
  return [
    ...differences(findings, findingsOf(fixture, scan?.id), 'findings'),
    ...differences(found, kept, 'found'),
    ...(found ? differences(Object.keys(found).sort(), Object.keys(kept).sort(), 'found') : []),
    ...differences(notices, noticesIn(log), 'notices'),
  ];
}

function checkCheckRuns({ house }: ScenarioFixture, { checks = {} }: Expectation): string[] {
  return Object.entries(checks).flatMap(([name, wanted]) => {
    const found = house.sim.stateOf('github').repositories[0]?.checks.filter((check) => check.name === name);
    return differences(
      wanted,
      found?.map(({ conclusion, status }) => conclusion ?? status),
      `checks.${name}`,
    );
  });
}

function checkEarlierMessages(
  { house, pulls }: ScenarioFixture,
  { summaries = {}, comments = {} }: Expectation,
): string[] {
  const [repository] = house.sim.stateOf('github').repositories;
  const ofChecks = Object.entries(summaries).flatMap(([name, wanted]) => {
    const named = repository?.checks.filter((check) => check.name === name) ?? [];
    const found = [...new Map(named.map(({ sha, title, summary }) => [sha, `${title}\n${summary}`])).values()];
    return [
      ...differences(wanted.length, found.length, `summaries.${name}.length`),
      ...wanted.flatMap((parts, at) => partDifferences(parts, found[at] ?? '', `summaries.${name}[${at}]`)),
    ];
  });
  const ofComments = Object.entries(comments).flatMap(([branch, wanted]) => {
    const own = repository?.comments.filter(
      ({ issue, author }) => issue === pulls.get(branch)?.number && author.endsWith('[bot]'),
    );
    return partDifferences(wanted, own?.map(({ body }) => body).join('\n') ?? '', `comments.${branch}`);
  });
  return [...ofChecks, ...ofComments];
}

function checkGitHub(fixture: ScenarioFixture, { comment, check }: Expectation, { run }: Observed): string[] {
  if (comment === undefined && check === undefined) return [];
  const shown = githubOutput(fixture, run);
  const wanted = typeof check === 'string' ? { conclusion: check } : (check ?? {});
  return [
    ...partDifferences(comment, shown.comment, 'comment'),
    ...differences(wanted.conclusion, shown.check.conclusion, 'check.conclusion'),
    ...partDifferences(wanted.title, shown.check.title, 'check.title'),
    ...partDifferences(wanted.says, shown.check.text, 'check.says'),
  ];
}
