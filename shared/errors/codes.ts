import type { Advice } from './advice.ts';

/**
 * An error code's meaning, exit code and default advice. Exit codes: 0 success, 1 failure, 2 refused before running, 3 lease held or lost.
 * docs/reference/errors.md is generated from these entries.
 */
export interface CodeEntry {
  readonly exit: 0 | 1 | 2 | 3;
  /** The effect on the line or run. */
  readonly consequence: 'refused' | 'line-failed' | 'run-failed' | 'fenced' | 'again' | 'note';
  readonly when: string;
  readonly advice: Advice;
}

const refused = (when: string, ...advice: Advice): CodeEntry => ({ exit: 2, consequence: 'refused', when, advice });
const line = (when: string, ...advice: Advice): CodeEntry => ({ exit: 1, consequence: 'line-failed', when, advice });
const run = (when: string, ...advice: Advice): CodeEntry => ({ exit: 1, consequence: 'run-failed', when, advice });
const fenced = (when: string, ...advice: Advice): CodeEntry => ({ exit: 3, consequence: 'fenced', when, advice });
const note = (when: string, ...advice: Advice): CodeEntry => ({ exit: 0, consequence: 'note', when, advice });

export const codes = {
  PLAN_PARSE: refused('the plan file is not valid YAML', { verb: 'validate', first: 'fix the syntax error' }),
  PLAN_INVALID: refused('the plan file does not match the plan format', 'Fix the plan file.', {
    verb: 'validate',
    to: 'list all errors',
  }),
  PLAN_DOUBTFUL: note(
    'a setting in the plan file is probably a mistake',
    'Correct the setting. If it is an intended environment name, add it to `environments`.',
  ),
  VALUE_AMBIGUOUS: note(
    'YAML may misinterpret an unquoted value',
    'Put text in straight quotes; write numbers and booleans as JSON prints them.',
  ),
  PASSWORD_IN_URL: note(
    'a literal URL in the plan file contains a password',
    'Move the URL to a secret store, and change the password.',
  ),
  HOST_NAME_INVALID: note(
    'the scope or branch name is not valid in a host name',
    'The slug is a valid DNS label on every branch.',
  ),
  PLAN_MISSING: refused('the plan file was not found', 'Select the plan file with --plan.', {
    verb: 'init',
    to: 'create one',
  }),
  PLAN_TOO_LARGE: refused(
    'the plan file is larger than 4 MiB, or its aliases expand too far',
    'Split the plan, or replace the aliases with their values.',
  ),
  REF_UNKNOWN: refused(
    'a reference points to an unknown line',
    'Use the id of a line in this file, as `from: <line>.<output>`.',
  ),
  REF_CYCLE: refused('the lines have a dependency cycle', 'Remove one of the references in the cycle.'),
  REF_FILTERED: refused(
    'a reference points to a line that is excluded from this environment',
    'Give both lines the same `environments`, or drop the reference. In `depends_on`, write `"<id>?"` to wait only where that line runs.',
  ),
  REF_OUTPUT_UNKNOWN: refused(
    'the op does not have that output',
    'Correct the reference, or declare the output on its line.',
  ),
  CTX_NULL: refused(
    'a ${…} variable is unknown or has no value in this run',
    'Use one of the listed variables, or set the missing value with --branch, --sha or --pr.',
  ),
  ENV_UNKNOWN: refused(
    'the environment is not declared',
    'Use one of the declared environments, or add it to `environments`.',
  ),
  ENV_NOT_APPROVED: refused(
    'the run changes a protected environment and needs approval',
    'Review the plan.',
    { verb: 'approve', to: 'apply it' },
    { verb: 'reject', to: 'end the run' },
  ),
  ENV_HELD: refused(
    'the environment is held, so an apply needs a new approval. It is a warning, except for `resource prune` after a rollback',
    'Apply and have the plan approved.',
    { verb: 'unhold', to: 'vote for lifting the hold' },
  ),
  FROZEN: refused(
    'the environment is frozen or outside its release window, so new applies are blocked',
    'Wait until it ends.',
    { verb: 'unfreeze', to: 'end a freeze early' },
    { verb: 'retry', when: 'If the run has ended' },
  ),
  PROMOTION_PENDING: refused('the commit has not passed the upstream environment, or another commit has its turn', {
    verb: 'status',
    to: 'see what the environment waits for',
  }),
  CHECKS_FAILED: run('a check in `wait_for` did not succeed on the commit', 'Re-run the check, or push a fix.'),
  CHECKS_TIMEOUT: run(
    'a check in `wait_for` did not start or finish in time',
    'Check its name in `wait_for`, and that CI runs it on this commit.',
  ),
  CHECKS_UNKNOWN: refused(
    'the checks in `wait_for` cannot be read',
    'Give the GitHub App or the token read access to checks and commit statuses.',
  ),
  VERIFY_INVALID: refused(
    'a line that the policy lists in `after.verify` is missing or cannot be repeated',
    'List only `command.run` lines with `repeatable: true` and `http.action` lines of the upstream environment.',
  ),
  PLAN_CORRUPT: run(
    'a stored plan is missing or does not match its digest',
    'Nothing was applied; start the run again.',
  ),
  PLAN_STALE: {
    exit: 1,
    consequence: 'again',
    when: 'the planned changes no longer match what was approved',
    advice: ['No action needed. Lockkeeper plans again and requests a new approval.'],
  },
  NOT_APPLIED: run(
    'a line ended without making its approved changes or finding them already made',
    'Apply again, and report this if it happens again.',
    { verb: 'plan', to: 'see what is left' },
  ),
  NOTHING_TO_ABSORB: run('the line has no drift to absorb', 'No action needed. The live state matches the last apply.'),
  CANNOT_ABSORB: run('the drift cannot be written to the plan file', 'Edit the plan file manually.', {
    verb: 'reconcile',
    to: 'revert the drift instead',
  }),
  TICK_STALE: note(
    'the dashboard checkbox refers to changes that are out of date',
    'These changes were not applied. Review the updated row and select its checkbox again.',
  ),
  TICK_UNVERIFIED: refused(
    'the identity or permissions of the user who selected a checkbox could not be verified',
    'Nothing was applied. Select the checkbox again when GitHub is available.',
  ),
  DRIFT_GONE: note(
    'some or all of the selected drift is already resolved, accepted or ignored',
    'No action needed. The dashboard shows the current state.',
  ),
  ALREADY_DECIDED: refused(
    'the user has already approved or rejected this plan',
    'The earlier decision still applies.',
    { verb: 'log', to: 'see the result' },
  ),
  REJECTED: run('a user rejected the plan', 'The plan was not applied.', {
    verb: 'retry',
    to: 'plan again and request a new approval',
  }),
  EXPIRED: run('the plan expired before it was approved or fully applied', 'No further changes will be applied.', {
    verb: 'retry',
    to: 'plan again and request a new approval',
  }),
  CANCELLED: run('a user cancelled the run', 'Changes already applied remain.', {
    verb: 'undo',
    to: 'remove the resources that the run created',
  }),
  RUN_OVER: refused('the run is too far along to be cancelled or given a hotfix', {
    verb: 'undo',
    to: 'remove the resources that the run created',
  }),
  TOO_LATE: refused('the decision cannot be withdrawn: it has taken effect, or is newer than the withdrawal comment', {
    verb: 'cancel',
    to: 'stop the run before its next change',
  }),
  QUESTION_UNKNOWN: refused('no open approval request matches the digest', {
    verb: 'list-runs',
    to: 'see which runs are waiting for approval',
  }),
  APPROVER_NOT_A_PERSON: refused(
    'the caller cannot be identified as a GitHub user',
    'Map the AWS principal to a GitHub user in lockkeeper.yaml.',
  ),
  NOT_AN_APPROVER: refused(
    'the user is not an approver for this environment',
    'Ask one of the environment’s approvers.',
  ),
  POLICY_INVALID: refused(
    'lockkeeper.yaml on the default branch is unreadable or invalid',
    'Fix lockkeeper.yaml. While it is invalid on the default branch, all applies are blocked.',
  ),
  POLICY_DENIED: refused(
    'the line uses something that policy does not allow in this environment',
    'Use an allowed value, or change the allowlist in lockkeeper.yaml on the default branch.',
  ),
  RULE_DENIED: run(
    'a rule of the environment denies the plan, and no approval can override it',
    'Revert the change, or edit the rule on the default branch. Later releases are denied for as long as their plan has this change.',
  ),
  POLICY_CHANGED: note(
    'a pull request changes lockkeeper.yaml',
    'Review this change carefully: the file controls approvers and access. It takes effect after the merge.',
  ),
  POLICY_DOUBTFUL: note('a setting in lockkeeper.yaml is probably a mistake', 'Correct or remove the setting.'),
  SECRET_LITERAL: refused(
    'a key that looks like a secret has a plaintext value',
    'Put the value into a secret store and write `{ secret: env://NAME }`.',
  ),
  SECRET_READABLE: note(
    'a secret is in a plain-text variable, or is a literal in the plan file',
    'List it under `secrets`, as `{ secret: env://NAME }`.',
  ),
  SECRET_UNRESOLVED: line(
    'a secret could not be read from its source',
    'Set the variable or create the secret. If it exists, check the reference, the value and access to it. Then run again.',
  ),
  SECRET_IN_IDENTITY: line(
    'a key, id or output would contain a secret value',
    'Use a non-secret value to identify the resource.',
  ),
  RECIPE_NOT_MERGED: note(
    'a recipe file differs from the default branch, where runs read it',
    'Commit the file and merge it into the default branch first.',
  ),
  FILES_UNCOMMITTED: note(
    'a stack or command of a protected run uses files that are not in its commit',
    'Approve only if you mean to run these files. Otherwise commit, stash or ignore them, and apply again.',
  ),
  FILES_LEFT_OUT: note(
    'a run that an `allow` rule covers uses the files of its commit, without the uncommitted ones',
    'To release these files, commit them. To silence this warning, add them to .gitignore.',
  ),
  FILES_IGNORED: note(
    'git ignores a file that a line would read, or the plan, the policy or a recipe',
    'A job gets no ignored file. Commit it with `git add --force`, build or install it in the line’s `setup`, or move its values into the line, with secrets as references. If it is only for your own use of the tool, nothing is wrong.',
  ),
  PLUGIN_INVALID: refused(
    'a plugin in LOCKKEEPER_PLUGINS is missing, fails to load or has invalid exports',
    'Correct the plugin or LOCKKEEPER_PLUGINS, as docs/guides/adapters.md#load-it-as-a-plugin describes.',
  ),
  PLUGIN_UNMERGED: refused(
    'a protected run would load a plugin that the default branch does not have',
    'Run it in an unchanged checkout of the default branch, or without LOCKKEEPER_PLUGINS if it needs no plugin.',
  ),
  ADAPTER_UNKNOWN: refused(
    'there is no such adapter',
    'Use one of the listed adapters. To add one, list it in LOCKKEEPER_PLUGINS, or build it into the installation.',
  ),
  OP_UNKNOWN: refused('the adapter has no such op', 'Use one of the listed ops.'),
  PARAM_INVALID: refused(
    'a parameter is unknown to the adapter or has an invalid value',
    'Correct the parameter in the plan file.',
  ),
  USAGE: refused('a flag or argument is invalid', { verb: 'help' }),
  STATE_MOVED: refused(
    'the repository’s state was moved to another store, or is being copied',
    'Use the store that has the state now. To bring it back, see docs/guides/state.md#move-the-state.',
  ),
  STATE_IDENTITY: refused(
    'the repository’s id or address leads to the state of another repository',
    'Give a copy or a fork its own `state.id` in lockkeeper.yaml. See docs/reference/state.md.',
  ),
  STATE_CONFLICT: refused(
    'a copy of the state would give a scope or a resource two ledgers',
    'Use `resource forget` on the scope or line that should give way, which keeps its resources. Then copy again.',
  ),
  STACK_EXISTS: refused(
    'the repository uses a deployed installation, and a local run would create a conflicting ledger',
    'Add --installation <name> to use the installation. To run locally anyway, add `--local`; the receipt records this.',
  ),
  GATE_BYPASSED: note(
    'the provider releases new code without waiting for approval',
    'Turn off automatic promotion at the provider and add a `vercel.promote` line.',
  ),
  NOT_PROMOTED: note(
    'production builds are staged and no line promotes them, or a rollback cannot take the code back',
    'Add a `vercel.promote` line, or promote the deployment at the provider.',
  ),
  BUILD_SKIPPED: note(
    'the provider skipped the build, so there is no deployment for the line to use',
    'The line runs with the next commit that is built.',
  ),
  STACK_BYPASSED: note(
    'the run was local although the repository uses a deployed installation',
    'Use --installation next time. The changes from this run are recorded only in the local ledger.',
  ),
  STACK_UNKNOWN: refused(
    'no Lockkeeper installation has that name in this account and region',
    'Check --installation, AWS_PROFILE and AWS_REGION.',
    { verb: 'doctor', to: 'test them' },
  ),
  COMMIT_NOT_PUSHED: refused(
    'an installation can only run commits that have been pushed',
    'Commit and push your changes, then run the command again. If the commit is on another branch, merge it first.',
  ),
  AWS_ACCESS: run(
    'AWS credentials are missing, invalid or lack a permission',
    'Check your AWS credentials. docs/guides/deploy.md lists the permissions for each command.',
  ),
  STACK_INCOMPLETE: run(
    'the installation is incomplete or misconfigured',
    'Follow the instructions under each check marked `missing`.',
  ),
  STATE_FOLDER: refused(
    'the state folder cannot be used',
    'Check the folder’s permissions, or choose another with --state-dir.',
  ),
  STATE_DATABASE: refused(
    'the PostgreSQL database for the state cannot be used',
    'Check LOCKKEEPER_STATE or LOCKKEEPER_STATE_URL. It must name the primary server, and a role that may use the schema `lockkeeper`.',
  ),
  STATE_ROLE: refused(
    'the database role in the state’s secret is not the one for this environment or command',
    'Use the production role’s URL and key for a protected environment, and the preview role’s for any other.',
  ),
  WRITE_FAILED: refused(
    'a file or the output cannot be written, usually because the disk is full or read-only',
    'Free some space or make the disk writable, then run the command again.',
  ),
  STATE_MISSING: note(
    'the state has nothing of this repository or scope',
    'Set LOCKKEEPER_STATE or LOCKKEEPER_STATE_URL as in the job that applied, name its state folder with --state-dir, or use --installation.',
  ),
  STATE_REQUIRED: refused(
    'the command needs the repository’s state, which this job, clone or installation does not have',
    'Set LOCKKEEPER_STATE (or LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY) as in the job that applied, restore its state folder, or use --installation.',
  ),
  STATE_MANAGED: line(
    'a line manages the database that holds the state, or receives its address',
    'Keep the state in a database that no plan uses.',
    { verb: 'state-copy', flags: { from: 'postgres', to: 'postgres:new' }, to: 'move it there' },
  ),
  STATE_EXPOSED: note(
    'the state is in a project whose databases the plan copies or can reach',
    'Keep the state in a project of its own.',
    { verb: 'state-copy', flags: { from: 'postgres', to: 'postgres:new' }, to: 'move it there' },
  ),
  RELEASE_MISSED: note('the default branch has an unreleased commit that the scheduled job leaves to you', {
    verb: 'apply',
    to: 'release it',
  }),
  TOKEN_TOO_BROAD: note(
    'the GitLab token that merge requests can read has more than the Reporter role',
    'Revoke it, and set LOCKKEEPER_GITLAB_TOKEN to the token of a service account with the Reporter role.',
  ),
  COMMENT_FAILED: note(
    'a CI job could not write its comment on the pull request',
    'The run is not affected. The next job updates the comment.',
  ),
  STATE_SHARED: note('a protected environment shares its database role with previews', {
    verb: 'state-init',
    how: 'with the URL of the database’s administrator',
  }),
  OTHER_RUN_ENDED: note(
    'another run wrote or failed during a local command or CI job, such as one that had waited',
    'The report of the command covers only its own run.',
  ),
  STATE_EPHEMERAL: note(
    'local state in CI is lost when the job ends',
    'Keep the state in PostgreSQL with LOCKKEEPER_STATE, use --installation, or save the state folder between jobs.',
  ),
  CLEAN_UP_INCOMPLETE: run(
    'the clean-up could not check or remove a preview',
    'Fix the cause that it names. The next clean-up tries again.',
  ),
  NOT_FOUND: refused('the requested item was not found', { verb: 'list-runs', to: 'list recorded runs' }),
  RUN_NOT_OVER: refused('the run has not finished, so it cannot be retried or undone', 'Wait for the run to finish.', {
    verb: 'log',
    to: 'see its progress',
  }),
  ADOPT_REQUIRED: line(
    'the line would change an existing resource that Lockkeeper does not manage',
    'Leave the resource unchanged with `{ keep: true }`, or use a different one.',
    { verb: 'adopt', to: 'manage it instead' },
  ),
  NOTHING_TO_ACCEPT: line('the line has no drift to accept', 'Future drift will still be reported.', {
    verb: 'apply',
    to: 'release the line without an override',
  }),
  NOTHING_TO_ADOPT: line(
    'the line has no existing resource to adopt',
    'Resources that appear later will still need adopting.',
    { verb: 'apply', to: 'release the line without an override' },
  ),
  DRIFT_CHANGED: line(
    'the resource was changed or replaced outside Lockkeeper',
    { verb: 'reconcile', to: 'revert the change' },
    { verb: 'absorb', to: 'copy it into the plan file' },
    { verb: 'accept', to: 'allow it for now' },
  ),
  DRIFT_FOUND: run(
    'drift was detected and `--fail-on-drift` is set',
    'Review the drift.',
    { verb: 'plan', flags: { reconcile: true }, to: 'preview reverting it' },
    { verb: 'absorb', to: 'copy it into the plan file' },
    { verb: 'accept', to: 'allow it for now' },
  ),
  DRIFT_NOT_READ: run(
    'the drift check cannot run with the given options',
    'Fix the cause that the message names, then scan again.',
  ),
  DRIFT_RECORD_INVALID: run('a drift record is invalid', 'Fix the record, or the tool that produced it.'),
  DRIFT_INPUT_INVALID: run(
    'the drift input is truncated or in an unknown format',
    'Pass the tool’s complete, unmodified output. docs/guides/drift.md lists the supported formats.',
  ),
  PASSWORD_SHARED: note('a Neon connection string holds the password of a parent, default or protected branch', {
    verb: 'apply',
    first: 'reset the role’s password in Neon’s console',
  }),
  PARAM_IGNORED: note(
    'a parameter that applies only on creation differs from the existing resource',
    'Change the parameter back, or replace the resource.',
  ),
  FIELD_LEFT: note(
    'a field has left an `http.resource` line, and keeps its last value at the provider',
    'To reset it, declare it again with the value that it should have.',
  ),
  FIELD_NOT_KEPT: note(
    'an HTTP update may clear, or has cleared, a field that its line does not manage',
    'Check the field at the provider. To send it with every update, declare it in the line.',
  ),
  RESOURCE_NOT_READY: note(
    'a resource exists, but is paused, queued or still being set up, or an earlier build has outdated variables',
    'Check the resource at the provider.',
  ),
  MIGRATION_UNORDERED: note(
    'a line that releases code runs side by side with a migration',
    'Add the migration to the line’s `depends_on`.',
  ),
  VALUE_SHARED: note(
    'a preview can get a variable’s value that is not its own',
    'Give each preview its own value, or use one that suits them all.',
  ),
  CHANGED_OUTSIDE: note(
    'Lockkeeper deleted a resource that it had created and that was later changed outside Lockkeeper',
    'If the resource is still needed, recreate it manually.',
  ),
  RESOURCE_IN_USE: line(
    'the resource was not deleted, because another scope or line uses it or may use it',
    'Remove the resource from the lines that use it first.',
  ),
  PLAN_LEFT_BEHIND: note(
    'a plan was removed from lockkeeper.yaml and still manages resources',
    'Move the resources to another plan, or destroy or forget them.',
  ),
  OWNED_BY_OTHER_SCOPE: line(
    'another scope, or another line of the plan, owns the resource',
    'Give this line a resource of its own, or declare the same values as the owner. Only the owner can change it.',
  ),
  DEPENDENCY_BLOCKED: line('a dependency of this line did not finish', 'Fix the dependency, then run again.'),
  PRODUCTION_OUTPUT: refused(
    'a command or `exec` in an unprotected environment would receive a credential that may be production’s',
    'Give the preview a resource of its own. To share one on purpose, pass its credential as a secret that the policy allows.',
  ),
  OUTPUT_UNAVAILABLE: line(
    'a line needs an output that the provider withholds, or a one-time output that is not stored',
    'Keep the value in a secret store and reference it with `{ secret }`.',
  ),
  EXTERNAL_FAILED: line('the event the line waits for failed', 'Fix the deployment, then push again.'),
  REDEPLOY_FAILED: line(
    'the line’s changes were applied, but the redeployment failed',
    'The changes were not rolled back. Run again to retry the deployment, or redeploy at the provider.',
  ),
  WAIT_TIMEOUT: line('the wait for a provider, an event or another run timed out', {
    verb: 'retry',
    first: 'check the provider',
    to: 'continue',
  }),
  MANUAL_STEP_PENDING: refused('a line is waiting for a manual step', {
    verb: 'confirm',
    first: 'follow the instructions',
  }),
  MANUAL_STEP_REVERTED: note(
    'a manual step is back at its confirmed instructions, but a run showed others, or its undo, in between',
    'If anyone followed the other instructions, do the step again.',
  ),
  INTENT_UNRESOLVED: line('Lockkeeper could not check whether an interrupted create succeeded', {
    verb: 'retry',
    when: 'When the provider has recovered',
  }),
  ROLLBACK_REFUSED: refused(
    '`rollback` has no release to return to, can take nothing back, or the environment has changed since it was requested',
    { verb: 'status', flags: { history: true }, to: 'see the releases' },
  ),
  ROLLED_BACK: note(
    'a scan or repair after a rollback uses the live commit of each line instead of the latest one',
    'The next complete release ends this.',
    { verb: 'status', to: 'see those commits' },
  ),
  ROLLBACK_FAILED: line('a newly created resource could not be rolled back', 'The listed resources still exist.', {
    verb: 'undo',
    to: 'remove them',
  }),
  DESTROY_FAILED: line('a resource could not be deleted', 'The listed resources are still managed.', {
    verb: 'retry',
    when: 'When the provider is available',
  }),
  LINE_TOO_LARGE: line(
    'the line’s state exceeds the size limit of a ledger item, or its plan that of a stack',
    'Split this line.',
  ),
  TARGET_NOT_FOUND: line(
    'an address of --target or --replace matches no resource of the stack',
    'Give the address as the tool prints it, with its module and instance key. Nothing in the stack was changed.',
  ),
  TOOL_FAILED: line(
    'an infrastructure tool failed, was terminated or produced unrecognized output',
    'Fix the cause and run again. Changes that the tool already made stay, and the next run plans from there.',
  ),
  COMMAND_FAILED: line(
    'a command or its `setup` failed',
    'Fix the cause, then push or run again. What the command already changed stays.',
  ),
  REHEARSAL_FAILED: run(
    'a migration failed on a copy of the database, so nobody was asked and nothing was changed',
    'Correct the migration and merge that.',
    { verb: 'retry', when: 'If the rows are at fault', first: 'correct them' },
  ),
  NOT_REHEARSED: note(
    'pending migrations could not be rehearsed on a copy of the database',
    'Read the migrations before you approve them.',
  ),
  COMMAND_INTERRUPTED: line(
    'a command was interrupted, so its outcome is unknown',
    'Check what it did.',
    { verb: 'confirm', when: 'If it finished' },
    { verb: 'recreate', to: 'run it again' },
  ),
  MIGRATIONS_CHANGED: line(
    'a migration that has run was edited or removed, or an older one was added, and the database is not rebuilt',
    'Restore the files, and put the change in a new migration.',
  ),
  DEPENDENCY_UNDECLARED: note(
    'a stack reads another one that changes, and its `depends_on` does not name it',
    'Add the other line to `depends_on`.',
  ),
  TOOL_DIFFERED: note(
    'an infrastructure tool reported changes that differ from the approved plan',
    'Check the listed resources. These changes are not rolled back automatically.',
    { verb: 'output', to: 'read the tool’s output' },
  ),
  INIT_INCOMPLETE: note(
    '`init` found something that it could not put in the plan',
    'Complete the plan by hand before the first apply.',
  ),
  TOOL_WARNING: note(
    'a stack’s or command’s job noticed a problem that did not stop it',
    'This warning does not block the run.',
  ),
  STATE_NOT_LOCKED: note(
    'a stack’s backend has no state locking',
    'Turn on locking in the backend. Without it, simultaneous applies can overwrite each other’s state.',
  ),
  WORKSPACE_KEPT: note(
    'an unused workspace or Pulumi stack could not be deleted',
    'Delete it with the tool, and allow `stacks.apply_role` to delete state files.',
  ),
  TOOL_LOCKED: fenced(
    'the wait for a stack’s state lock timed out',
    'Its holder may still be applying, even from another checkout or repository, so ask first. Lockkeeper never breaks this lock.',
    { verb: 'retry', when: 'When the lock is released' },
  ),
  TOOL_UNUSABLE: line(
    'an infrastructure tool is missing or has an unsupported version',
    'Install the tool, or set a supported version on the line.',
  ),
  STATE_CHANGED: line(
    'a stack’s state is not the one that Lockkeeper recorded, or holds resources that Lockkeeper must not delete',
    'Correct the backend or restore the state, then run again.',
    { verb: 'forget', to: 'start over with this state instead' },
  ),
  STATE_NOT_KEPT: line(
    'the stack’s state would be lost when the job ends, leaving its resources unmanaged',
    'Configure a persistent backend in the root module: S3, GCS, HTTP or HCP Terraform. Local runs can also use `local` with an absolute `path` (and an absolute `workspace_dir` for workspaces).',
  ),
  STACK_NOT_SIMULATED: line(
    'stacks cannot be planned or applied with `--sim`',
    'Plan without `--sim`. That uses your credentials, and changes nothing.',
  ),
  SOURCE_UNUSABLE: line(
    'the stack’s source files are missing from the commit or unusable',
    'Fix the path that the message names. If it is missing from the commit, commit it or correct the line.',
  ),
  SOURCE_TOO_LARGE: run(
    'the repository is too large for a tool job',
    'Remove files that no stack needs, or mark them `export-ignore` in .gitattributes.',
  ),
  ROLE_REFUSED: line(
    'an IAM role in the policy cannot be assumed',
    'Add the line worker’s role to the role’s trust policy, and use a role name that the template allows.',
    { verb: 'doctor', when: 'For details' },
  ),
  PROVIDER_TRANSIENT: line('the provider is overloaded or failing', {
    verb: 'retry',
    when: 'When the provider has recovered',
  }),
  PROVIDER_CONFLICT: line(
    'the request conflicts with an existing resource at the provider',
    'Check the conflicting resource at the provider.',
  ),
  PROVIDER_NOT_FOUND: line(
    'the project or resource was not found at the provider',
    'Check the provider block of the plan.',
  ),
  PROVIDER_AUTH: line(
    'the provider credential is missing or was rejected',
    'Set the provider’s credential variable to a valid value with enough permissions.',
  ),
  PROVIDER_INVALID: line('the provider rejected the request as invalid', 'Correct the rejected value, then run again.'),
  PROVIDER_TIMEOUT: line(
    'the request to the provider timed out',
    'Run again. Lockkeeper finds and keeps any resources that were already created.',
  ),
  PROVIDER_RESPONSE: line(
    'the provider returned an unexpected response',
    'Run again. If the error persists, report it with this message.',
  ),
  PROVIDER_AGAIN: {
    exit: 1,
    consequence: 'again',
    when: 'the provider asked Lockkeeper to retry later',
    advice: ['No action needed. The line is retried automatically.'],
  },
  INTERRUPTED: line(
    'the job crashed repeatedly and reached the retry limit',
    { verb: 'log', to: 'see what happened' },
    { verb: 'retry', to: 'complete or roll back the unfinished work' },
  ),
  HEAD_UNVERIFIED: note(
    'GitHub was unavailable, so the approval check used the data stored when approval was requested',
    'Check whether the branch or pull request has a newer commit, and push again to release it.',
  ),
  STALE: {
    exit: 0,
    consequence: 'note',
    when: 'the commit is older than the last one applied to this scope',
    advice: [
      'The newer commit stays. To return to an earlier release of the default branch, use `rollback` instead of `apply`. In a preview, push a revert.',
    ],
  },
  MERGE_PREVIEW: note(
    'a plan from a branch shows what its merge would change in the default branch’s scope',
    'Merge the branch to release it. Any other advice applies after the merge.',
  ),
  BRANCH_BEHIND: note(
    'a plan from a branch was made without the default branch’s newer commits',
    'Merge the default branch into the branch and plan again.',
  ),
  SUPERSEDED: note('a later run replaced this one, or the pull request was closed', 'No action needed.'),
  LOCK_HELD: fenced(
    'another run holds the lease',
    'Try again when the other run finishes. At the latest, its lease expires at the time shown.',
  ),
  LOCK_LOST: fenced(
    'the lease expired and another run acquired it',
    'No action needed. The other run completes or rolls back the work.',
  ),
  RECEIPT_CORRUPT: run('a stored receipt or item is corrupt', 'Resources are still treated as managed.', {
    verb: 'recover',
    to: 'preview a restore from the latest valid receipt',
  }),
  LEDGER_LOST: run(
    'the scope’s receipts list resources that are missing from the ledger',
    'Resources are still treated as managed.',
    { verb: 'recover', to: 'preview a restore from the latest receipt' },
  ),
  RECEIPT_VERSION: run('a stored receipt or item has a newer format', 'Update Lockkeeper.'),
  STORE_UNREACHABLE: run(
    'the table, the bucket or a queue is unreachable',
    'Check the endpoint and the credentials, then run again.',
  ),
  CODE_HOST: run(
    'a request to GitHub failed',
    'Check the GitHub App’s installation and permissions, then redeliver the event.',
  ),
  GIT_FAILED: refused('a local git command failed', 'Fix the git error. Run the git command yourself for details.'),
  ISSUES_OFF: note(
    'the dashboard issue cannot be written',
    'Enable issues in the repository settings and give the GitHub App write access to them, or set `dashboard: {enabled: false}`. Runs are not affected.',
  ),
  SURFACE_FAILED: note(
    'the comment, check, Slack card or notification could not be sent',
    'No run is affected. An installation tries again by itself, and a local or CI run at the next apply. A test is not repeated.',
  ),
  YAML_ANCHOR: note(
    'a file uses YAML anchors',
    'Consider replacing the anchors with their values to make the file easier to review.',
  ),
  RECEIPTS_IGNORED: note(
    'the `receipts:` key is ignored',
    'Remove the key. To share state, set LOCKKEEPER_STATE (or LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY), or use --installation.',
  ),
  MESSAGE_UNREADABLE: {
    exit: 1,
    consequence: 'again',
    when: 'a queue message is not valid JSON or has an unknown format',
    advice: [
      'The message is kept in the dead-letter queue. Deploy the version that sent it and redrive it. If Lockkeeper did not send it, review who can write to the queue.',
    ],
  },
  SEAL_UNREADABLE: run(
    'an encrypted value cannot be decrypted',
    'Restore the sealing key that encrypted the value, or start a new run to resolve the secrets again.',
  ),
  KEY_CHANGED: run(
    'a key that the stored state was written with is missing or was replaced',
    'After a state copy, use the secret that it wrote. Otherwise restore the key from a backup or an earlier version of its secret.',
    { verb: 'keys', name: 'reset', when: 'If it is lost', to: 'see how to continue without it' },
  ),
  KEY_INVALID: run(
    'the fingerprint key or the sealing key cannot be used',
    'Store at least 32 random characters in the key’s secret.',
  ),
  SECRET_STAND_IN: note(
    'a merge preview planned a stack without the real value of a secret input',
    'Ignore changes that only follow from these values. The release plans again with the real ones.',
  ),
  SECRET_SHORT: note('a secret shorter than four characters cannot be masked', 'Use a longer value.'),
  TEMPLATE_UNSUPPORTED: refused(
    'the template uses a feature that the local emulator does not support',
    'Implement the resource type in infra/local/resources, or list it as inert there.',
  ),
  INTERNAL: run('an internal error occurred', 'This is a bug in Lockkeeper. Please report it with this message.'),
} as const satisfies Record<string, CodeEntry>;

export type Code = keyof typeof codes;
