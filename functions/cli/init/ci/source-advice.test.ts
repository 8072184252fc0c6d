import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { githubPath, gitlabPath } from '../../ci/workflow-names.ts';
import { type InitializedCi, initCi, shopPlan, withRemote } from '../create-workflow.fixture.ts';
import { createWorkflow } from '../create-workflow.ts';
import { placeholderIn, placeholderSource } from './source.ts';

const remotes = {
  github: 'git@github.com:garden/shop.git',
  gitlab: 'https://ada:canary-remote-90c2@gitlab.garden.test/garden/shop.git',
};

const initWith = (host: 'github' | 'gitlab', source: string, top = withRemote(remotes[host])): Promise<InitializedCi> =>
  initCi(host, { 'release.plan.yaml': shopPlan }, ['--ci-source', source], top);
const packageOf = ({ read }: InitializedCi): string =>
  parse(read(gitlabPath))['.lockkeeper'].variables.LOCKKEEPER_PACKAGE;
const warningsOf = ({ document }: Pick<InitializedCi, 'document'>): string => JSON.stringify(document['warnings']);

it('warns that a source without a host is on github.com, and advises a form that installs the project’s own copy', async () => {
  const first = await initWith('gitlab', 'garden/lockkeeper@abc123');
  expect(packageOf(first)).toBe('git+https://github.com/garden/lockkeeper.git#abc123');
  expect(warningsOf(first)).toContain('names no host, so the jobs install https://github.com/garden/lockkeeper');
  expect(first.text + JSON.stringify(first.document)).not.toContain('canary');

  const second = await initWith('gitlab', String(/--ci-source '(.+?)'/.exec(first.text)?.[1]), first.top);

  expect(packageOf(second)).toBe('git+https://gitlab.garden.test/garden/lockkeeper.git#abc123');
  expect(second.text).toContain('Job token permissions');
  expect(second.text).not.toContain('github.com');
});

it('names the source that a GitLab file keeps', async () => {
  const { top } = await initWith('gitlab', 'garden/lockkeeper@abc123');

  const { document } = await createWorkflow({ ci: 'gitlab', plan: 'release.plan.yaml' } as never, top);

  expect(JSON.stringify(document['ci'])).toContain('install Lockkeeper from git+https://github.com/garden/lockkeeper');
});

it.each([
  ['gitlab', 'git+https://github.com/garden/lockkeeper.git#abc123'],
  ['github', 'garden/lockkeeper@abc123'],
  ['github', 'COMMITTEE/HOST-tools@OWNERS'],
] as const)('for %s does not warn of %s', async (host, source) => {
  expect(warningsOf(await initWith(host, source))).toBe('[]');
});

it('warns that GitHub does not run an action from another host', async () => {
  const done = await initWith('github', 'git+https://git.garden.test/garden/lockkeeper.git#abc123');

  expect(warningsOf(done)).toContain('not from git.garden.test');
});

it.each([
  ['github', 'OWNER/lockkeeper@action-v1.2.3', '<owner>/lockkeeper@<commit>'],
  ['github', 'garden/lockkeeper@COMMIT', '<owner>/lockkeeper@<commit>'],
  ['gitlab', 'OWNER/lockkeeper@v1', 'git+https://gitlab.garden.test/<group>/'],
  ['gitlab', 'git+https://HOST/garden/lockkeeper.git#v1', 'git+https://gitlab.garden.test/<group>/'],
  [
    'gitlab',
    'https://github.com/OWNER/lockkeeper/releases/download/v1/lockkeeper-1.tgz',
    'git+https://gitlab.garden.test/',
  ],
] as const)('for %s warns of the placeholder in %s, and says what to pass', async (host, source, form) => {
  const done = await initWith(host, source);

  expect(warningsOf(done)).toContain('which is a placeholder');
  expect(done.text).toContain(form);
  expect(placeholderIn(done.read(host === 'github' ? githubPath : gitlabPath))).toMatch(/OWNER|HOST|COMMIT/);
});

it('finds its own placeholders, except in a comment', () => {
  expect(placeholderIn(`      - uses: ${placeholderSource.action} # later\n`)).toBe(placeholderSource.action);
  expect(placeholderIn(`    LOCKKEEPER_PACKAGE: "${placeholderSource.package}"`)).toBe(placeholderSource.package);
  expect(placeholderIn(`# uses: ${placeholderSource.action}`)).toBeUndefined();
});

it.each(['lockkeeper@1.2.3', '@garden/lockkeeper@1.2.3-rc.1'])(
  'installs %s from npm on GitLab, and keeps it',
  async (source) => {
    const done = await initWith('gitlab', source);
    await createWorkflow({ ci: 'gitlab', plan: 'release.plan.yaml' } as never, done.top);

    expect(packageOf(done)).toBe(source);
    expect(done.text).toContain(`${source} in the public npm registry`);
  },
);

it.each(['lockkeeper@latest', 'lockkeeper@^1.2.3', 'lockkeeper@1'])('refuses %s, which can change', async (source) => {
  await expect(initWith('gitlab', source)).rejects.toThrow('an exact version on npm');
});

it('refuses a version on npm as an action, and names the release’s tag', async () => {
  await expect(initWith('github', 'lockkeeper@1.2.3')).rejects.toMatchObject({
    problem: { hint: expect.stringContaining('@action-v<version>') },
  });
});
