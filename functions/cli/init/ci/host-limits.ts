/** What each host allows a new organization, on its cheapest plan. */

export interface HostLimits {
  /** Whose runners the jobs get by default. */
  readonly hostedRunners: string;
  /** They end a job after this, whatever it asks for. */
  readonly hostedJobMinutes: number;
  /** The most that a job can ask for, on a runner of the team's own. */
  readonly maxJobMinutes: number;
  /** How to move the jobs to such a runner. */
  readonly ownRunner: string;
  /** Per GitHub environment, or per GitLab project. */
  readonly maxSecrets: number;
}

/** https://docs.github.com/en/actions/reference/limits and https://docs.github.com/en/actions/reference/security/secrets */
export const githubLimits: HostLimits & { readonly maxFormInputs: number } = {
  hostedRunners: 'GitHub’s hosted runners',
  hostedJobMinutes: 6 * 60,
  maxJobMinutes: 5 * 24 * 60,
  ownRunner: 'name a self-hosted runner in `runs-on`',
  maxSecrets: 100,
  // GitHub.com allows 25, but older servers do not.
  maxFormInputs: 10,
};

/** https://docs.gitlab.com/user/gitlab_com/#cicd and https://docs.gitlab.com/ci/runners/hosted_runners/ */
export const gitlabLimits: HostLimits & {
  /** In one pipeline. */
  readonly maxJobs: number;
  /** GitLab refuses a whole pipeline that delays a job for longer. */
  readonly maxDelayMinutes: number;
  /** A masked value also has no whitespace. */
  readonly minMaskedLength: number;
} = {
  hostedRunners: 'GitLab.com’s hosted runners',
  hostedJobMinutes: 3 * 60,
  maxJobMinutes: 28 * 24 * 60,
  ownRunner: 'select a runner of your own with `default:tags` in .gitlab-ci.yml',
  maxSecrets: 8_000,
  maxJobs: 500,
  maxDelayMinutes: 7 * 24 * 60,
  minMaskedLength: 8,
};
