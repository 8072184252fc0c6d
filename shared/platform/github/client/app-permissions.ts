/** The GitHub App's required permissions and events. The `aws setup` command requests them and `doctor` checks them. */

export type Access = 'read' | 'write';

/** Permission names as they appear in a GitHub App manifest. */
export const appPermissions: Readonly<Record<string, Access>> = {
  /** Reads repository details and collaborator roles, which determine who may approve. */
  metadata: 'read',
  /** Reads plan files, lockkeeper.yaml, commit history and authors. Needed for `push` events. */
  contents: 'read',
  /** Reads pull requests and writes the plan comment. */
  pull_requests: 'write',
  /** Writes check runs and receives re-run requests. */
  checks: 'write',
  /** Needed for `deployment_status` events. */
  deployments: 'read',
  /** Maintains the dashboard issue, and receives and verifies comment commands. */
  issues: 'write',
  /** Checks membership of approver teams. */
  members: 'read',
  /** Needed for `merge_group` events. */
  merge_queues: 'read',
  /** Reads commit statuses for `wait_for`. Needed for `status` events. */
  statuses: 'read',
};

/** What `github_deployments` needs of `deployments`. An App is not asked for it until a policy opts in. */
export const deploymentsAccess: Access = 'write';

/** Permissions that a personal account cannot grant. */
export const organizationPermissions: readonly string[] = ['members'];

/** Webhook events the App subscribes to. */
export const appEvents = [
  'pull_request',
  'push',
  'deployment_status',
  'check_run',
  'check_suite',
  'issue_comment',
  'issues',
  'merge_group',
  'status',
] as const;

/** `write` implies `read`. */
export const covers = (granted: string | undefined, needed: Access): boolean =>
  granted === needed || granted === 'write' || granted === 'admin';
