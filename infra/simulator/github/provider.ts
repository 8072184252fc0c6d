import type { SimulatedProvider } from '../kit/provider.ts';
import { refuseGitHub } from './auth.ts';
import { githubEdits } from './edits.ts';
import { githubError } from './errors.ts';
import { withLimits } from './limits.ts';
import { restPathsOf } from './prefetch-query.ts';
import { githubRoutes } from './routes.ts';
import { demoGitHub } from './seed.ts';
import { type GitHubState, settings } from './state.ts';

export const github = {
  prefix: '',
  seed: demoGitHub,
  settings,
  routes: withLimits(githubRoutes),
  edits: githubEdits,
  error: (status, message) => githubError(status, message),
  refuse: refuseGitHub,
  readsOf: restPathsOf,
} satisfies SimulatedProvider<GitHubState>;
