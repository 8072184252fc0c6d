/** GitHub's and GitLab's routes for reading one pull request, as a CI job reaches them. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

interface HostedPull {
  sha: string;
  state?: 'closed' | 'merged' | 'locked';
  labels?: string[];
  draft?: boolean;
}

export interface PullRequestHost {
  /** By number. Any other gets 404. */
  readonly pulls: Map<number, HostedPull>;
  readonly github: Record<string, string>;
  readonly gitlab: Record<string, string>;
  /** Awaited before each answer. */
  onRead?: () => unknown;
}

export const jobToken = 'canary-job-token-5e1b7c';

function githubBody(number: number, { sha, state, labels = [], draft }: HostedPull): object {
  const repo = { id: 1 };
  return {
    number,
    state: state ? 'closed' : 'open',
    merged_at: state === 'merged' ? '2026-01-01T00:00:00Z' : null,
    head: { sha, ref: `pr-${number}`, repo },
    base: { ref: 'main', repo },
    labels: labels.map((name) => ({ name })),
    draft,
  };
}

function gitlabBody(
  number: number,
  { state = 'opened', ...rest }: Omit<HostedPull, 'state'> & { state?: string },
): object {
  return {
    ...rest,
    state,
    source_branch: `pr-${number}`,
    target_branch: 'main',
    source_project_id: 9,
    target_project_id: 9,
  };
}

export async function startPullRequestHost(repository = 'acme/shop'): Promise<PullRequestHost> {
  const server = createServer(async ({ url = '', headers }, response) => {
    await host.onRead?.();
    const [, route, text] =
      new RegExp(`^/(repos/${repository}/pulls|projects/9/merge_requests)/(\\d+)$`).exec(url) ?? [];
    const isGithub = route?.startsWith('repos');
    const isAllowed = String(headers[isGithub ? 'authorization' : 'job-token']).endsWith(jobToken);
    const pull = isAllowed ? host.pulls.get(Number(text)) : undefined;
    const body = pull ? (isGithub ? githubBody : gitlabBody)(Number(text), pull) : { message: `No ${jobToken}` };
    response.writeHead(pull ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const host: PullRequestHost = {
    pulls: new Map(),
    github: { GITHUB_API_URL: address, GITHUB_REPOSITORY: repository, GITHUB_TOKEN: jobToken },
    gitlab: { GITLAB_CI: 'true', CI_API_V4_URL: address, CI_PROJECT_ID: '9', CI_JOB_TOKEN: jobToken },
  };
  return host;
}
