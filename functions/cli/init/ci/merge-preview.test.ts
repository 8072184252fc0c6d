import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { githubPath, gitlabPath } from '../../ci/workflow-names.ts';
import { initCi, withMergePreviews } from '../create-workflow.fixture.ts';
import { createWorkflow } from '../create-workflow.ts';

const withPolicy = (from: string, to: string) => ({
  ...withMergePreviews,
  'lockkeeper.yaml': String(withMergePreviews['lockkeeper.yaml']).replace(from, to),
});

it('gives a pull request’s job only the review role and the read-only secrets [SEC-7150]', async () => {
  const { read, document } = await initCi('github', withMergePreviews);
  const { jobs } = parse(read(githubPath));
  const secretsOf = (id: string) => [...JSON.stringify(jobs[id]).matchAll(/secrets\.(\w+)/g)].map(([, name]) => name);

  expect(secretsOf('merge-preview-production-infra')).toEqual(['LOCKKEEPER_STATE', 'DNS_READ_TOKEN']);
  expect(secretsOf('merge-preview-production-web')).toEqual(['LOCKKEEPER_STATE', 'VERCEL_READ_TOKEN']);
  expect(jobs['merge-preview-production-web']).toMatchObject({ environment: 'lockkeeper-production-review' });
  expect(jobs['merge-preview-production-web'].permissions).toEqual({ contents: 'read', 'pull-requests': 'write' });
  expect(document).toHaveProperty(
    'ci.environments',
    expect.arrayContaining([
      expect.objectContaining({ role: 'review', secrets: ['LOCKKEEPER_STATE', 'VERCEL_READ_TOKEN', 'DNS_READ_TOKEN'] }),
    ]),
  );
});

it('gives GitLab’s job a scope that production’s does not match', async () => {
  const { read, text } = await initCi('gitlab', withMergePreviews);

  expect(parse(read(gitlabPath))['lockkeeper:merge-preview:production:infra'].environment.name).toBe(
    'lockkeeper-production-review/plan',
  );
  expect(text).toMatch(
    /lockkeeper-production-review\/\* \(review role; not protected.*\): LOCKKEEPER_STATE, VERCEL_READ_TOKEN, DNS_READ_TOKEN, LOCKKEEPER_GITLAB_TOKEN/,
  );
});

it.each([
  ['github', githubPath],
  ['gitlab', gitlabPath],
] as const)('for %s, writes the same file with `plan_on_pull_request: true` as without', async (host, path) => {
  const [on, off] = await Promise.all(
    ['true', 'false'].map(async (value) => (await initCi(host, withPolicy(': ci', `: ${value}`))).read(path)),
  );

  expect(on).toBe(off);
  expect(on).not.toContain('merge-preview');
});

it('starts on pull requests and in a merge queue, also without previews', async () => {
  const { read } = await initCi('github', withPolicy('version: 1', 'version: 1\nevents: { pull_request: [] }'));

  expect(parse(read(githubPath)).on).toMatchObject({
    pull_request: { types: ['opened', 'synchronize', 'reopened'] },
    merge_group: null,
  });
});

it('says that an environment which no push releases gets no job', async () => {
  const { read, text } = await initCi('github', withPolicy('version: 1', 'version: 1\nevents: { push: [] }'));

  expect(text).toContain('production gets no merge preview');
  expect(read(githubPath)).not.toContain('merge-preview');
});

it('warns that the pinned version may be too old, and names the job that an edited workflow lacks', async () => {
  const { top, read } = await initCi('github', withPolicy(': ci', ': true'));
  const edited = `${read(githubPath)}# mine\n`;

  const { text } = await initCi('github', { ...withMergePreviews, [githubPath]: edited }, [], top);
  const { document } = await createWorkflow({ ci: 'github', plan: 'release.plan.yaml' } as never, top);

  expect(text).toMatch(/does not mention .*DNS_READ_TOKEN.*lockkeeper-production-review/);
  expect(JSON.stringify(document['warnings'])).toContain('update it with --ci-source');
});
