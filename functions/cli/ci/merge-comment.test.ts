/** The jobs of one pull request, which share its comment. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { jobToken, startJobApi } from '../../../test/support/ci/github-job-api.ts';
import { reportOf } from '../../../test/support/reports/report.ts';
import { main } from '../action/main.ts';
import { cloned } from '../checkout/clone.fixture.ts';
import { formatStateSecret } from '../checkout/state-secret.ts';
import { parseInvocation } from '../command-line.ts';
import { runResult } from '../output/run-result.ts';
import { commentResult } from './comment-result.ts';

const planFor = (environment: string): string =>
  `version: 1\nchanges: [{ id: dns, adapter: terraform, op: root, environments: [${environment}], path: dns }]\n`;
const repository = { id: 2, default_branch: 'main' };

interface JobOptions {
  /** Defaults to the pull request's head. */
  readonly commit?: string;
  readonly variables?: Readonly<Record<string, string>>;
  readonly isFork?: boolean;
  /** Runs in the first pause, after the job's write. */
  readonly meanwhile?: () => unknown;
}

async function openPullRequest(optIn = 'ci', plan = planFor('production')) {
  const github = await startJobApi();
  const clone = cloned({
    'lockkeeper.yaml': `version: 1\nenvironments: { production: { plan_on_pull_request: ${optIn} } }\n`,
    'release.plan.yaml': plan,
  });
  onTestFinished(async () => {
    clone.remove();
    await github.close();
  });
  clone.git('switch', '--create', 'topic');
  let [head, now] = ['', 0];
  const pullOf = (sha: string, state = 'open', repo = repository) => ({
    ...{ number: 7, state },
    head: { sha, ref: 'topic', repo },
    base: { ref: 'main', repo: repository },
  });
  function push(): string {
    head = clone.commit({ 'dns/main.tf': `# ${++now}\n` });
    github.pull = pullOf(head);
    return head;
  }
  push();

  function startJob({ commit = head, variables, isFork, meanwhile }: JobOptions) {
    const temp = mkdtempSync(join(dirname(clone.folder), 'job-'));
    const pull = pullOf(commit, 'open', isFork ? { ...repository, id: 3 } : repository);
    writeFileSync(join(temp, 'event'), JSON.stringify({ pull_request: pull, repository }));
    const pauses = [meanwhile];
    return {
      temp,
      environment: {
        ...github.variables,
        GITHUB_TOKEN: jobToken,
        GITHUB_EVENT_PATH: join(temp, 'event'),
        ...variables,
      },
      clock: { now: () => ++now, sleep: async () => void (await pauses.pop()?.()) },
    };
  }

  function report(line: string, changes: Partial<RunReport>, options: JobOptions) {
    const { environment, clock } = startJob(options);
    const input = parseInvocation(line.split(' '), '1');
    const result = runResult(reportOf({ lines: [], commit: options.commit ?? head, ...changes }), input);
    return commentResult(result, input, { environment, redactor: createRedactor(), cwd: clone.folder }, clock);
  }

  /** Runs the Action. As in the workflow, a step that announces has no checkout. */
  async function step(announce: boolean, options: JobOptions = {}) {
    const { temp, environment, clock } = startJob(options);
    const inputs = { INPUT_COMMAND: 'merge-preview', INPUT_ENVIRONMENT: 'production', INPUT_ANNOUNCE: `${announce}` };
    const summary = join(temp, 'summary');
    writeFileSync(summary, '');
    const exit = await main(
      { write: () => undefined },
      {
        cwd: announce ? temp : clone.folder,
        environment: { ...environment, ...inputs, RUNNER_TEMP: temp, GITHUB_STEP_SUMMARY: summary },
        signal: new AbortController().signal,
        clock,
      },
    );
    return { exit, summary: readFileSync(summary, 'utf8') };
  }

  const body = (): string => github.comments.map((comment) => comment.body).join('\nANOTHER COMMENT\n### ');
  return {
    ...{ github, clone, push, step, body },
    close: () => Object.assign(github, { pull: pullOf(head, 'closed') }),
    previewed: (options: JobOptions = {}, changes: Partial<RunReport> = {}) =>
      report('apply', { environment: 'preview', pullRequest: 7, ...changes }, options),
    planned: (options: JobOptions = {}, changes: Partial<RunReport> = {}) =>
      report(
        `merge-preview --env ${changes.environment ?? 'production'}`,
        { kind: 'plan', environment: 'production', commit: 'f'.repeat(40), ...changes },
        options,
      ),
    /** The glyph and the environment of each heading. */
    headings: () =>
      [...body().matchAll(/^### (\S+) Lockkeeper, `?(\w+)/gm)].map(([, glyph, name]) => `${glyph} ${name}`),
  };
}

describe('without the opt-in', () => {
  it('says first that production was not planned, and asks the host for nothing more', async () => {
    const pull = await openPullRequest('true');
    delete pull.github.pull;

    expect(await pull.previewed()).toEqual({ url: expect.any(String) });
    expect(pull.headings()).toEqual(['❔ production', '✅ preview']);
  });

  it('says nothing about an environment without lines', async () => {
    const pull = await openPullRequest('false', planFor('preview'));
    await pull.previewed();

    expect(pull.headings()).toEqual(['✅ preview']);
  });

  it('passes the pull request that adds it, without a secret', async () => {
    const pull = await openPullRequest('false');
    await pull.step(true);

    expect(await pull.step(false)).toEqual({ exit: 0, summary: expect.stringMatching(/^### ❔ .*Not planned/) });
    expect(pull.headings()).toEqual(['❔ production']);
  });
});

describe('with the opt-in', () => {
  it('leads with production, under the head’s name, whichever job ends first', async () => {
    const pull = await openPullRequest();
    const head = pull.push();
    await pull.previewed();
    expect(pull.headings()).toEqual(['⏳ production', '✅ preview']);

    await pull.planned();
    await pull.previewed();

    expect(pull.headings()).toEqual(['🔎 production', '✅ preview']);
    expect(pull.body()).toContain(`Commit \`${head.slice(0, 7)}\``);
    expect(pull.body()).not.toContain('`fffffff`');
  });

  it('puts a failure above the other plans, and into the first heading', async () => {
    const pull = await openPullRequest();
    await pull.planned();
    await pull.planned({}, { environment: 'staging', status: 'failed' });

    expect(pull.headings()).toEqual(['❌ after', '❌ staging', '🔎 production']);
  });

  it('withdraws the plan as soon as any job of a later push writes', async () => {
    const pull = await openPullRequest();
    await pull.planned();
    pull.push();
    await pull.previewed();

    expect(pull.headings()).toEqual(['⏳ production', '✅ preview']);
  });

  it.each(['a push', 'a re-run'])('shows no plan if the job of %s is killed after its first step', async (cause) => {
    const pull = await openPullRequest();
    await pull.planned();
    if (cause === 'a push') pull.push();

    expect(await pull.step(true)).toEqual({ exit: 0, summary: '' });
    expect(pull.headings()).toEqual(['⏳ production']);
  });

  it('takes no plan of an earlier commit, and a re-run’s of the head', async () => {
    const pull = await openPullRequest();
    const earlier = pull.push();
    pull.push();
    await pull.planned({ variables: { GITHUB_RUN_ID: '9' } }, { run: 'head' });
    await pull.step(true, { commit: earlier });
    await pull.planned({ commit: earlier }, { run: 'earlier' });
    expect(pull.body()).toContain('run `head`');

    await pull.planned({ variables: { GITHUB_RUN_ID: '1' } }, { run: 'again' });
    expect(pull.body()).toContain('run `again`');
  });

  it('withdraws its own plan if a push comes while it writes', async () => {
    const pull = await openPullRequest();
    await pull.planned({ meanwhile: pull.push });

    expect(pull.headings()).toEqual(['⏳ production']);
  });

  it('keeps both sections if two jobs write at once, or an answer is lost', async () => {
    const pull = await openPullRequest();
    pull.github.beforeWrite = () => pull.planned();
    await pull.previewed();
    expect(pull.headings()).toEqual(['🔎 production', '✅ preview']);

    await pull.step(true);
    const [comment = { body: '' }] = pull.github.comments;
    const { body } = comment;
    pull.github.losesAnswer = true;
    await pull.planned({ meanwhile: () => Object.assign(comment, { body }) });
    expect(pull.headings()).toEqual(['🔎 production', '✅ preview']);
  });

  it('keeps a long plan when a long preview follows', async () => {
    const pull = await openPullRequest();
    const warnings = Array.from({ length: 90 }, () => ({ code: 'PLAN_INVALID', message: 'w'.repeat(900) }) as const);
    await pull.planned({}, { run: 'plan', warnings });
    await pull.previewed({}, { run: 'preview', warnings });

    expect(pull.body()).toMatch(/run `plan`[\s\S]*run `preview`/);
  });

  it('keeps the reviewed plan when the job is re-run after the close', async () => {
    const pull = await openPullRequest();
    await pull.planned();
    pull.close();
    await pull.step(true);

    expect((await pull.step(false)).exit).toBe(0);
    expect(pull.headings()).toEqual(['🔎 production']);
  });

  it('promises no plan once the pull request is closed', async () => {
    const pull = await openPullRequest();
    await pull.step(true);
    pull.close();
    await pull.previewed({}, { kind: 'destroy' });

    expect(pull.headings()[0]).toBe('⏹️ production');
  });

  const url = 'postgres://role:canary-password@127.0.0.1:1/state';
  const secretWith = (key: string) => ({ LOCKKEEPER_STATE: formatStateSecret({ url, key }) });

  it.each([
    ['no secret', {}, 'has no LOCKKEEPER'],
    ['another role’s secret', secretWith(Buffer.alloc(32, 7).toString('base64')), 'not the review role'],
    ['Dependabot as its actor', { GITHUB_ACTOR: 'dependabot[bot]' }, 'Dependabot'],
  ])('fails a job with %s, and says so in the comment', async (_name, variables, reason) => {
    const pull = await openPullRequest();
    await pull.planned();

    expect((await pull.step(false, { variables })).exit).toBe(2);
    expect(pull.headings()).toEqual(['❌ production']);
    expect(pull.body()).toContain(reason);
    expect(pull.body()).not.toContain('canary');
  });

  it('fails on a conflict with a commit that the checkout lacked', async () => {
    const pull = await openPullRequest();
    const before = pull.clone.git('rev-parse', 'main');
    pull.clone.git('switch', 'main');
    pull.clone.commit({ 'dns/main.tf': '# theirs\n' });
    pull.clone.git('push', 'origin', 'main');
    pull.clone.git('update-ref', 'refs/remotes/origin/main', before);

    expect((await pull.step(false, { variables: secretWith('') })).exit).not.toBe(0);
    expect(pull.headings()).toEqual(['❌ production']);
    expect(pull.body()).toContain('conflicts with main');
  });

  it('fails for a fork before it checks out its code, even with the secret [SEC-7152]', async () => {
    const pull = await openPullRequest();
    const options = { isFork: true, variables: secretWith('') };
    pull.clone.git('switch', 'main');

    expect((await pull.step(true, options)).exit).toBe(0);
    expect(await pull.step(false, options)).toEqual({ exit: 2, summary: expect.stringMatching(/^### ❌[\s\S]*fork/) });
    expect([pull.clone.git('branch', '--show-current'), pull.body()]).toEqual(['main', '']);
  });
});
