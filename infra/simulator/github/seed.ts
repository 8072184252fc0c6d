import { demoRepository, seededAt } from '../kit/demo.ts';
import type { GitHubState } from './state.ts';

export const githubIds = {
  ...demoRepository,
  installationId: 51_234_567,
  /** The only commit of `main`. */
  mainCommit: '4b7c1e0a9d2f6853b1c0e7a94d5f28360c9b1ae7',
} as const;

export const demoGitHub = (): GitHubState => ({
  settings: { pageSize: 100 },
  app: { id: 1_204_512, slug: 'lockkeeper', installationId: githubIds.installationId },
  tokens: {},
  repositories: [
    {
      id: githubIds.repositoryId,
      owner: githubIds.owner,
      name: githubIds.repository,
      private: true,
      defaultBranch: 'main',
      createdAt: seededAt,
      installed: true,
      branches: { main: githubIds.mainCommit },
      commits: {
        [githubIds.mainCommit]: {
          sha: githubIds.mainCommit,
          message: 'First commit',
          at: seededAt,
          parents: [],
          files: { 'README.md': '# Storefront\n' },
        },
      },
      people: { kim: 'write', robin: 'maintain', alex: 'admin' },
      pulls: [],
      comments: [],
      checks: [],
    },
  ],
});
