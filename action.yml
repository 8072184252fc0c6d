name: Lockkeeper
description: Validate release.plan.yaml, or plan and apply it with state in PostgreSQL or in your installation in AWS.
branding:
  icon: lock
  color: blue

inputs:
  command:
    description: validate, plan, merge-preview, apply, destroy, approve, rollback, plan-rollback, drift, clean-up or dispatch.
    default: validate
  installation:
    description: Name of the installation in AWS. Without it, every command but validate needs LOCKKEEPER_STATE in env.
  stack:
    description: Alias of installation.
  role-to-assume:
    description: ARN of the IAM role to assume with the job's OIDC token. Without it, the job's AWS credentials are used.
  role-duration-seconds:
    description: Lifetime of the role's session. It must cover the run and any waiting.
    default: "3600"
  aws-region:
    description: Region of the installation. Defaults to AWS_REGION.
  environment:
    description: Lockkeeper environment. Defaults to preview, and to all environments for validate. Required for rollback.
  working-directory:
    description: Folder to start in, relative to the workspace.
    default: .
  plan:
    description: Plan file, relative to working-directory. For rollback in a repository with several plans, a plan's name.
    default: release.plan.yaml
  pr:
    description: Pull request number. Defaults to that of the event.
  branch:
    description: Branch name. Defaults to that of the event.
  sha:
    description: Commit. Defaults to the pushed commit or the pull request's head.
  only:
    description: For plan and apply, the ids of the lines to release with their dependencies, one per row. Empty releases every line.
  target:
    description: With one stack line in only, the addresses to release, one per row.
  replace:
    description: With one stack line in only, the addresses to replace, one per row.
  to:
    description: For rollback, the run, commit, tag or other git revision to return to. Defaults to the last earlier release that changed something and was not rolled back.
  include:
    description: For rollback, the ids of the lines that go back even if they delete something or run a command, one per row.
  exclude:
    description: For rollback, the ids of the lines that stay as they are, one per row.
  reconcile:
    description: Whether rollback overwrites changes made outside Lockkeeper.
    default: "false"
  dry-run:
    description: Whether rollback only shows what would go back and stay, and sets no hold. The command plan-rollback does the same, and fails in an older Action that would ignore this input.
    default: "false"
  reason:
    description: For rollback, why it is needed.
  wait:
    description: Whether apply, rollback and approve wait for deployments and other events.
    default: "false"
  if-approval-required:
    description: What the step does if the run needs approval. One of fail, continue or, with an installation, wait.
    default: fail
  wait-timeout:
    description: Seconds to wait for events, and separately for approval.
    default: "600"
  memory:
    description: Without an installation, the memory for the step and its tools, such as 4GiB. Defaults to LOCKKEEPER_MEMORY, or what is free.
  digest:
    description: For approve, the digest output of the job that planned.
  run:
    description: For dispatch, the command that a user typed, such as "resource recreate migrate --pr 7".
  reviewed:
    description: For dispatch, whether this job runs in the GitHub environment that has the required reviewers.
    default: "false"
  announce:
    description: For merge-preview, whether to plan nothing and only withdraw the comment's earlier plan. That needs no checkout or secret.
    default: "false"
  if-unplanned:
    description: For apply on a schedule, whether to skip a commit that has had a run.
    default: "false"
  comment:
    description: Without an installation, whether to report in one comment on the pull request.
    default: "true"
  github-token:
    description: Without an installation, the token for the comment, for fetching commits and for reading who reviewed the job.
    default: ${{ github.token }}

outputs:
  status:
    description: The run's status, such as complete, partial, awaiting or failed. Without a run, valid, complete, skipped, needs-review or error.
  exit-code:
    description: Exit code of the same command in the CLI.
  error-code:
    description: Error code, if exit-code is not 0.
  run:
    description: Run id.
  digest:
    description: Digest of the plan for which approval was requested.
  has-changes:
    description: After a successful plan, true if any line is not unchanged, otherwise false.
  outputs:
    description: JSON object of each line's outputs, by line id. Sensitive values are null.
  comment-url:
    description: Address of the comment on the pull request, if the step keeps one.
  result-file:
    description: Path of a file with the command's --json output.

runs:
  using: node24
  main: functions/cli/action/start.ts
