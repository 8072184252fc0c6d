import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { directCloud } from '../../../test/simulation/history/hosts/direct-cloud.ts';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { enableSlackApprovals, lastEphemeral, presses } from '../../../test/support/harness/slack.ts';
import { consoleUrl, messagesOf, unlinkedMessages } from '../../../test/support/invariants/console-links.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { githubCodeHost } from '../../platform/github/code-host.ts';
import type { CheckRun } from '../../ports/code-host.ts';
import { renderCheck } from '../../render/github/check.ts';
import { renderComment } from '../../render/github/comment.ts';
import { renderPlanSection, renderPlansComment } from '../../render/github/plans-comment.ts';
import { approvalLink, repositoryLink, runLink } from '../../render/text/console-link.ts';
import type { ShownReport } from '../../render/text/shown-report.ts';
import { bodyNow, enableDashboard, pushed } from '../dashboard/dashboard.fixture.ts';
import { checkOn, commentsOn, harnessWith, merge, things } from './releases.fixture.ts';

const withConsole = { overridePorts: () => ({ consoleUrl }) };
const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'refused' });
const linkTo = (run: string, line?: string): string => runLink(consoleUrl, repository.id, run, line);
const slackText = ({ slack }: Harness): string => JSON.stringify(slack.cards());

async function failedPreview(harness: Harness): Promise<string> {
  harness.provider.faults.fail((call) => call.method === 'POST', refused);
  return (await harness.release(1, 'one', things())).id;
}

async function awaitingRelease(): Promise<{ harness: Harness; run: string; report: ShownReport }> {
  const harness = createHarness('installation', withConsole);
  enableSlackApprovals(harness);
  const { id: run } = await runAwaitingApproval(harness, things());
  return { harness, run, report: { ...(await harness.report(run)), consoleUrl } };
}

describe('with a console', () => {
  it('links a failed preview’s comment and check to the run, and the failed line to its output', async () => {
    const harness = createHarness('installation', withConsole);
    const run = await failedPreview(harness);
    const check = checkOn(harness, 'one', 'preview');
    expect(check).toMatchObject({ conclusion: 'failure', detailsUrl: linkTo(run) });
    for (const text of [check?.summary, ...commentsOn(harness, 1)]) {
      expect(text).toContain(`](${linkTo(run)})`);
      expect(text).toContain(`](${linkTo(run, 'a')})`);
    }
  });

  it('sends a check’s link to GitHub as its details', async () => {
    const harness = createHarness('installation', withConsole);
    const run = await failedPreview(harness);
    const { cloud, fetch, deadline } = directCloud(harness.clock.now);
    const options = {
      baseUrl: cloud.urls.github,
      credentials: { token: 'token' },
      clock: harness.clock,
      fetch,
      deadline,
    };
    const check = { ...(checkOn(harness, 'one', 'preview') as CheckRun), commit: demo.mainCommit };
    await githubCodeHost(options).channels?.upsertCheck(repository, check);
    expect(cloud.state.github.repositories[0]?.checks).toMatchObject([{ detailsUrl: linkTo(run) }]);
  });

  it('stores no link in a receipt, since the console can be turned off', async () => {
    const harness = createHarness('installation', withConsole);
    expect(JSON.stringify(await harness.report(await failedPreview(harness)))).not.toContain(consoleUrl);
  });

  it('links every state of a check, the card and the reply to a click', async () => {
    const { harness, run, report } = await awaitingRelease();
    const approval = approvalLink(consoleUrl, repository.id, report.approvalRequest?.digest ?? '');
    expect(checkOn(harness, 'one', 'production')?.summary).toContain(`[Review the plan in the console](${approval})`);
    expect(slackText(harness)).toContain(`<${approval}|`);
    const unlinked: string[] = [];
    harness.code.onAsk = () => void unlinked.push(...unlinkedMessages(harness));

    await presses(harness, 'U0000ROBIN');

    expect(checkOn(harness, 'one', 'production')?.conclusion).toBe('success');
    expect([...unlinked, ...unlinkedMessages(harness)]).toEqual([]);
    for (const text of [slackText(harness), lastEphemeral(harness, 'U0000ROBIN')])
      expect(text).toContain(`<${linkTo(run)}|`);
  });

  it('offers to approve there only if the request lists that channel', async () => {
    const { report } = await awaitingRelease();
    const summaryWith = (...channels: string[]): string =>
      renderCheck({ ...report, approvalRequest: { ...report.approvalRequest, channels } } as ShownReport).summary;
    expect(summaryWith('check')).not.toContain('approve in the console');
    expect(summaryWith('check', 'console')).toContain('Review and approve in the console');
  });

  it('links to the repository where no run exists', async () => {
    const harness = harnessWith(undefined, withConsole);
    await merge(harness, 1, things());
    await harness.quiet();
    await merge(harness, 2, things(), '{ "version": 1, "nonsense": true }');
    await harness.quiet();
    expect(commentsOn(harness, 2)).toEqual([
      expect.stringContaining(`](${repositoryLink(consoleUrl, repository.id)})`),
    ]);
    expect(unlinkedMessages(harness)).toEqual([]);
  });

  it('links the dashboard’s rows to their runs', async () => {
    const harness = createHarness('installation', withConsole);
    enableDashboard(harness);
    await pushed(harness, 'one', things());
    await harness.sweep();
    const body = bodyNow(harness);
    const run = checkOn(harness, 'one', 'staging')?.externalId ?? '';
    expect(body).toContain(`run [\`${run.slice(0, 12)}\`](${linkTo(run)})`);
    expect(body).toContain(`[Open the console](${repositoryLink(consoleUrl, repository.id)})`);
  });

  it('keeps the link in a comment that is cut, and for each plan whose details are left out', async () => {
    const { run, report } = await awaitingRelease();
    const [line] = report.lines;
    const long = { ...report, lines: Array.from({ length: 2000 }, (_, at) => ({ ...line, id: `line-${at}` })) };
    const { body } = renderComment(long as ShownReport);
    expect(body.length).toBeLessThanOrEqual(60_000);
    expect(body).toContain(`For the full output, [open the run in the console](${linkTo(run)})`);

    const runs = Array.from({ length: 80 }, (_, at) => commitOf(`run ${at}`));
    const sections = runs.map((id) =>
      renderPlanSection('result', { ...report, run: id, plan: { name: id, path: id } }),
    );
    const shared = renderPlansComment('result', 'production', sections).body;
    expect(shared).toContain('Omitted for length');
    expect(shared.length).toBeLessThanOrEqual(60_000);
    expect(runs.filter((id) => !shared.includes(linkTo(id)))).toEqual([]);
  });
});

it('mentions no console if the installation has none', async () => {
  const harness = createHarness();
  await failedPreview(harness);
  expect(messagesOf(harness, harness.code).join()).not.toMatch(/console/i);
  expect(checkOn(harness, 'one', 'preview')).not.toHaveProperty('detailsUrl');
});

/** The histories check the messages themselves. This finds a sender that they never reach. */
it('has no file that writes to GitHub or Slack without a link', () => {
  const sends = /\.(upsertComment|upsertCheck|postEphemeral)\(|\bchat\.(post|update)\(|\bpostOnce\(/;
  const links = /\b(linkedCheck|linkedComment|linkedMessage|slackPageLink)\(/;
  const unlinked = globSync('shared/**/*.ts')
    .filter((path) => !/\.(test|fixture)\.ts$|^shared.platform/.test(path))
    .filter((path) => {
      const source = readFileSync(path, 'utf8');
      return sends.test(source) && !links.test(source);
    });
  // It only passes on the messages of the others.
  expect(unlinked).toEqual(['shared/store/runs/post-once.ts']);
});
