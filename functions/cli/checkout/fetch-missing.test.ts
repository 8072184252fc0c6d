import { expect, test } from 'vitest';
import { commitFiles, git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { fetchMissing } from './fetch-missing.ts';
import { resolveRelease } from './release.ts';

test('a checkout of only the head commit gets its merge base with the default branch', async () => {
  const [origin, folder] = [scratchFolder(), scratchFolder()];
  const base = commitFiles(origin, { base: '1' });
  git(origin, 'branch', 'topic');
  commitFiles(origin, { later: '1' });
  git(origin, 'switch', '--quiet', 'topic');
  commitFiles(origin, { own: '1' });
  git(origin, 'switch', '--quiet', 'main');
  git(folder, 'clone', '--quiet', '--depth=1', '--branch=topic', `file://${origin}`, '.');
  const release = await resolveRelease({ plan: 'release.plan.yaml' }, {}, folder);

  await fetchMissing({ ...release, repository: { ...release.repository, defaultBranch: 'main' } }, () => undefined);

  expect(git(folder, 'merge-base', 'HEAD', 'origin/main')).toBe(base);
});

test('a checkout of only the default branch’s tip gets the commits before it', async () => {
  const [origin, folder] = [scratchFolder(), scratchFolder()];
  const released = commitFiles(origin, { base: '1' });
  commitFiles(origin, { later: '1' });
  git(folder, 'clone', '--quiet', '--depth=1', `file://${origin}`, '.');

  await fetchMissing(await resolveRelease({ plan: 'release.plan.yaml' }, {}, folder), () => undefined);

  expect(git(folder, 'rev-parse', 'HEAD^')).toBe(released);
});

test('a refresh leaves a deep checkout its history', async () => {
  const [origin, folder] = [scratchFolder(), scratchFolder()];
  commitFiles(origin, { base: '1' });
  for (let at = 0; at < 56; at++) git(origin, 'commit', '--quiet', '--allow-empty', '--message', `Change ${at}`);
  git(folder, 'clone', '--quiet', '--depth=55', `file://${origin}`, '.');
  const tip = commitFiles(origin, { later: '1' });

  await fetchMissing(await resolveRelease({ plan: 'release.plan.yaml' }, {}, folder), () => undefined, 'refresh');

  expect([git(folder, 'rev-parse', 'origin/main'), git(folder, 'rev-list', '--count', tip)]).toEqual([tip, '56']);
});
