import { auditMutants } from './audit-mutants.ts';
import { buttonMutants } from './button-mutants.ts';
import { ciJobMutants } from './ci-job-mutants.ts';
import { cleanUpMutants } from './clean-up-mutants.ts';
import { clusterAccessMutants } from './cluster-access-mutants.ts';
import { clusterLineMutants } from './cluster-line-mutants.ts';
import { clusterObjectMutants } from './cluster-object-mutants.ts';
import { captureOriginalAfterWrite, destroyCopies, ignoreTokenOrder, ignoreTransferDeadline } from './common-edits.ts';
import { conftestMutants } from './conftest-mutants.ts';
import { dropCondition, moveBefore, replace, setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';
import { helmMutants } from './helm-mutants.ts';
import { httpMutants } from './http-mutants.ts';
import { moveMutants } from './move-mutants.ts';
import { privateHostMutants } from './private-host-mutants.ts';
import { promotionMutants } from './promotion-mutants.ts';
import { rehearsalMutants } from './rehearsal-mutants.ts';
import { reviewOnceMutants } from './review-once-mutants.ts';
import { rollbackMutants } from './rollback-mutants.ts';
import { rolloutMutants } from './rollout-mutants.ts';
import { ruleMutants } from './rule-mutants.ts';
import { schemaDifferenceMutants } from './schema-difference-mutants.ts';
import { sharedBuildMutants } from './shared-build-mutants.ts';
import { sideMutants } from './side-mutants.ts';
import { windowMutants } from './window-mutants.ts';
import { writeGateMutants } from './write-gate-mutants.ts';

export const gateMutants: readonly GateMutant[] = [
  ...sharedBuildMutants,
  ...clusterAccessMutants,
  ...clusterLineMutants,
  ...rolloutMutants,
  ...helmMutants,
  ...clusterObjectMutants,
  ...auditMutants,
  ...privateHostMutants,
  ...ciJobMutants,
  ...cleanUpMutants,
  ...conftestMutants,
  ...reviewOnceMutants,
  ...promotionMutants,
  ...windowMutants,
  ...rehearsalMutants,
  ...buttonMutants,
  ...httpMutants,
  ...writeGateMutants,
  ...rollbackMutants,
  ...ruleMutants,
  ...schemaDifferenceMutants,
  ...sideMutants,
  ...moveMutants,
  {
    name: 'the state database is reached in plain text',
    edits: [setCondition('store.plain-text', 'isOpen')],
    test: 'SEC-400',
  },
  { name: 'channel binding is optional', edits: [setCondition('store.channel-binding', 'false')], test: 'SEC-402' },
  {
    name: 'an apply ends the findings of its row',
    edits: [setValue('finding.outlives-apply', '{ pending: undefined, drift: undefined }')],
    test: 'MUT-5100',
  },
  {
    name: 'a plan forgets the edits that the state has copied',
    edits: [setCondition('finding.known-edits', 'true')],
    test: 'MUT-5100',
  },
  {
    name: 'the dashboard keeps showing a wait that has ended',
    edits: [setValue('dashboard.out-of-date', 'undefined')],
    test: 'MUT-369',
  },
  {
    name: 'a line that could not be planned runs in the apply',
    edits: [setValue('on-failure.carry', 'undefined')],
    breaks: 'P7',
    test: 'MUT-290',
  },
  {
    name: 'a run that continues after a failure rolls back its finished lines',
    edits: [setValue('on-failure.finished-stay', '() => false')],
    test: 'MUT-291',
  },
  {
    name: 'a command runs under --sim',
    edits: [replace('command.simulated', '$_.simulated', 'false')],
    test: 'MUT-220',
  },
  {
    name: 'a recreated database is not migrated',
    edits: [setValue('command.recreated-dependency', '[]')],
    test: 'MUT-221',
  },
  {
    name: 'a rebuild ignores who keeps or uses the database',
    edits: [skip('migrations.only-own-database')],
    breaks: 'P10',
    test: 'MUT-790',
  },
  {
    name: 'a protected database is rebuilt',
    edits: [skip('migrations.only-previews')],
    breaks: 'P9',
    test: 'MUT-791',
  },
  {
    name: 'one edit rebuilds a database twice',
    edits: [skip('migrations.rebuild-once')],
    breaks: 'I3',
    test: 'MUT-792',
  },
  {
    name: 'an interrupted command is repeated',
    edits: [setCondition('command.wait-for-person', 'true')],
    breaks: 'P9',
    test: 'MUT-222',
  },
  {
    name: 'a command is not compared with its approval',
    edits: [skip('command.check-approval')],
    breaks: 'P7, I7',
    test: 'MUT-223',
  },
  {
    name: 'an approval does not cover a command’s files',
    edits: [setValue('command.approved-files', '[]')],
    breaks: 'I7',
    test: 'MUT-223',
  },
  {
    name: 'setup gets the command’s variables',
    edits: [replace('command.setup-environment', "'setup_env'", "'env'")],
    test: 'MUT-224',
  },
  {
    name: 'the setup of a stack gets the tool’s credentials',
    edits: [replace('stack.setup-environment', '$_.runIn($_, $target)', 'undefined')],
    test: 'MUT-300',
  },
  {
    name: 'an apply takes whatever setup installs the second time',
    edits: [replace('stack.installed-digest', '$_($_) === $_', 'true')],
    test: 'MUT-320',
  },
  {
    name: 'a merge preview gets a command’s sensitive outputs',
    edits: [replace('command.merge-preview-outputs', '$_.hasReadOnlyAccess', 'false')],
    breaks: 'I1',
    test: 'MUT-225',
  },
  {
    name: 'a plan from a branch gets production’s secrets',
    edits: [replace('branch-plan.merge-preview', "$_.intent !== 'plan'", 'true')],
    breaks: 'I1',
    test: 'MUT-295',
  },
  {
    name: 'a merge preview gets the real secret',
    edits: [replace('merge-preview.stand-in', '$_[$address]', '$address')],
    breaks: 'I1',
    test: 'MUT-296',
  },
  {
    name: 'a skipped stack gives its secret outputs to a merge preview',
    edits: [skip('merge-preview.recorded-outputs')],
    breaks: 'I1',
    test: 'MUT-297',
  },
  {
    name: 'a plan gets the tokens of the apply role',
    edits: [replace('stack.role-of-purpose', "$_ === 'plan'", 'false')],
    test: 'MUT-298',
  },
  {
    name: 'a planning line is granted the apply role',
    edits: [setValue('sigv4.apply-role', 'true')],
    test: 'MUT-950',
  },
  {
    name: 'the approval check skips the state digest',
    edits: [skip('approval.state-digest')],
    breaks: 'P7, I12',
    test: 'MUT-1',
  },
  {
    name: 'effects are not compared before a write',
    edits: [setValue('effects.compare', 'true')],
    breaks: 'P7, I7',
    test: 'MUT-2',
  },
  { name: 'any role may approve', edits: [setCondition('approvers.role', 'true')], breaks: 'I7', test: 'MUT-3' },
  {
    name: 'a local decision counts on an installation',
    edits: [setCondition('approvers.local-only', 'true')],
    breaks: 'I7',
    test: 'MUT-3',
  },
  {
    name: 'the principal mapping is ignored',
    edits: [skip('approvers.principal-mapping')],
    breaks: 'I7',
    test: 'MUT-4',
  },
  {
    name: 'authors may approve their own runs',
    edits: [skip('approvers.no-self-approval'), setValue('approvers.per-change', '0')],
    breaks: 'I7',
    test: 'MUT-5',
  },
  {
    name: 'one approval is always enough',
    edits: [replace('approvers.quorum', '$_ >= $_', 'true')],
    breaks: 'I7',
    test: 'MUT-6',
  },
  {
    name: 'approvals are counted instead of approvers',
    edits: [replace('approvers.count-once', '$_.toLowerCase()', 'Symbol()')],
    breaks: 'I7',
    test: 'MUT-7',
  },
  {
    name: 'the approval check ignores a freeze',
    edits: [replace('approval.approved-and-unfrozen', '$_ || $target', 'false')],
    breaks: 'P7',
    test: 'MUT-8',
  },
  {
    name: 'a freeze is ignored between consuming an approval and starting',
    edits: [skip('approval.freeze-after-consume')],
    breaks: 'P7, I7',
    test: 'MUT-9',
  },
  {
    name: 'decisions stay locked after a failed approval check',
    edits: [skip('request.release-decisions')],
    breaks: 'P7',
    test: 'MUT-10',
  },
  {
    name: 'only the run’s own environment selects approvers',
    edits: [replace('approvers.environments', '$_.protects', 'undefined')],
    breaks: 'I7',
    test: 'MUT-11',
  },
  {
    name: 'the approval check does not reevaluate decisions',
    edits: [replace('approval.approved-and-unfrozen', '$_ === undefined', 'false')],
    breaks: 'P7, I7',
    test: 'MUT-12',
  },
  {
    name: 'the approval check ignores rejections',
    edits: [skip('approval.rejected'), setCondition('approval.late-rejection', 'true')],
    breaks: 'P7',
    test: 'MUT-13',
  },
  {
    name: 'a decision is keyed by digest and user only',
    edits: [setValue('decision.key-prefix', "() => 'DECISION#'")],
    breaks: 'P7',
    test: 'MUT-14',
  },
  {
    name: 'a decision’s key omits the request number',
    edits: [setValue('decision.key-prefix', '(run) => `DECISION#${run}#`')],
    breaks: 'P7',
    test: 'MUT-14',
  },
  { name: 'an older token replaces a newer one', edits: ignoreTokenOrder, breaks: 'P7', test: 'MUT-15' },
  {
    name: 'a run awaiting approval ignores the stop flag',
    edits: [skip('request.stop-check')],
    breaks: 'P7',
    test: 'MUT-16',
  },
  {
    name: 'a claim is transferred before its entry is copied',
    edits: [moveBefore('transfer.swap-claims', 'transfer.copy-entries')],
    breaks: 'P4',
    test: 'MUT-17',
  },
  {
    name: 'ownership transfer ignores the deadline',
    edits: ignoreTransferDeadline,
    breaks: 'P4, P1.2',
    test: 'MUT-18',
  },
  { name: 'a copied entry is destroyed without its claim', edits: destroyCopies, breaks: 'P4, I5', test: 'MUT-19' },
  {
    name: 'the original value is captured after the write',
    edits: captureOriginalAfterWrite,
    breaks: 'P4',
    test: 'MUT-20',
  },
  {
    name: 'a later capture replaces the original value',
    edits: [skip('original.keep-first')],
    breaks: 'P4',
    test: 'MUT-20',
  },
  {
    name: 'the original value is restored over an outside change',
    edits: [skip('original.restore-if-unchanged')],
    breaks: 'P4, I5',
    test: 'MUT-21',
  },
  {
    name: 'an adoption override covers any resource',
    edits: [
      replace(
        'override.adoption-scope',
        '$shown.identity === $identity && $known && $same',
        '$shown.identity !== $identity || ($known && $same)',
      ),
    ],
    test: 'MUT-22',
  },
  { name: 'accepted drift never expires', edits: [setValue('override.expiry', '() => true')], test: 'MUT-23' },
  {
    name: 'the recheck is skipped',
    edits: [setValue('approval.recheck', 'false')],
    breaks: 'I12',
    test: 'MUT-24',
  },
  {
    name: 'a withdrawn decision is consumed',
    edits: [dropCondition('decision.consume-condition', 'withdrawn')],
    breaks: 'P7, I7',
    test: 'MUT-25',
  },
  {
    name: 'a consumed decision can be withdrawn',
    edits: [replace('decision.withdraw-condition', 'lacks(consumed)', "{ is: 'present' }")],
    breaks: 'P7',
    test: 'MUT-26',
  },
  {
    name: 'a removal starts without checking its whole line',
    edits: [skip('undo.check-line-effects')],
    breaks: 'I7',
    test: 'MUT-27',
  },
  {
    name: 'a delete is not compared with the approved effects',
    edits: [skip('undo.check-delete-effect')],
    breaks: 'I7',
    test: 'MUT-28',
  },
  { name: 'a stored plan’s digest is not verified', edits: [skip('plan.verify-digest')], breaks: 'I7', test: 'MUT-29' },
  { name: 'plan lines are not sorted', edits: [replace('plan.sort-lines', '$lines.sort()', '$lines')], test: 'MUT-30' },
  {
    name: 'a pending removal supersedes a pending release',
    edits: [replace('request.superseded-by', '!$isRemoval', '$isRemoval')],
    test: 'MUT-31',
  },
  {
    name: 'takeover does not stop a running tool job',
    edits: [setValue('tool-job.stop-on-takeover', 'false')],
    breaks: 'P9, I9',
    test: 'MUT-32',
  },
  {
    name: 'takeover does not wait for a stopped tool job',
    edits: [skip('tool-job.wait-for-end')],
    breaks: 'P9, I9',
    test: 'MUT-32',
  },
  {
    name: 'a stalled worker can still send a tool job its input',
    edits: [skip('tool-job.close-input')],
    breaks: 'P9, I9',
    test: 'MUT-33',
  },
  {
    name: 'a job goes on with a state that the engine refused',
    edits: [replace('stack.answer-only-accepted', '!$judged.problem', 'true')],
    breaks: 'P9',
    test: 'MUT-270',
  },
  {
    name: 'a destroy deletes a Pulumi stack that somebody else created',
    edits: [replace('stack.created-by-hand', '!$isByHand', 'true')],
    breaks: 'P4',
    test: 'MUT-7180',
  },
  {
    name: 'a tool job starts before it is recorded',
    edits: [replace('tool-job.record-before-start', 'await $store.$_()', '$store')],
    breaks: 'P9',
    test: 'MUT-34',
  },
  {
    name: 'a finished tool job runs again on retry',
    edits: [replace('tool-job.reuse-result', '$target && $_', '{{tool-job.is-open}}($$)')],
    breaks: 'P9, P1.5',
    test: 'MUT-35',
  },
  {
    name: 'the dirty flag is cleared despite a concurrent change',
    edits: [dropCondition('dashboard.clear-dirty', 'dirty')],
    test: 'MUT-37',
  },
  { name: 'a Neon reset is sent again by each attempt', edits: [skip('neon.reset-once')], test: 'MUT-245' },
  { name: 'an adopted Neon branch is reset', edits: [skip('neon.reset-only-ours')], test: 'MUT-246' },
  { name: 'a copy keeps its source’s password', edits: [skip('neon.copy-own-password')], test: 'MUT-1160' },
  { name: 'any Neon branch with its name serves as a copy', edits: [skip('neon.use-only-copies')], test: 'MUT-1161' },
  {
    name: 'any Neon branch with a copy’s name is deleted',
    edits: [skip('neon.delete-only-copies')],
    test: 'MUT-1162',
  },
  { name: 'init also changes a setting’s aliases', edits: [skip('init.set-one-value')], test: 'MUT-1163' },
  {
    name: 'a written secret is recorded as a literal',
    edits: [setCondition('literal.not-secret', 'true')],
    breaks: 'I1',
    test: 'MUT-255',
  },
  {
    name: 'a preview’s program gets what its op calls production',
    edits: [setValue('production-output.ask-op', '{}')],
    test: 'SEC-230',
  },
  {
    name: 'a preview’s program gets what a protected environment holds',
    edits: [setValue('production-output.protected-holder', 'undefined')],
    test: 'SEC-231',
  },
  {
    name: 'a refused output passes through another line',
    edits: [setValue('production-output.follow-inputs', 'false')],
    test: 'SEC-232',
  },
  {
    name: 'a command starts with production’s outputs',
    edits: [setValue('command.production-outputs', '{ sources: [] }')],
    test: 'MUT-230',
  },
  {
    name: 'a destroy command runs on what production has taken',
    edits: [setValue('command.recheck-sources', 'undefined')],
    test: 'MUT-230',
  },
  {
    name: 'exec works in a protected environment',
    edits: [setCondition('exec.unprotected-only', 'true')],
    test: 'SEC-233',
  },
  { name: 'exec is not logged', edits: [skip('exec.log-first')], test: 'SEC-235' },
  { name: 'exec needs no push access', edits: [skip('exec.push-access')], test: 'SEC-236' },
  { name: 'a run of exec can be retried', edits: [skip('exec.no-retry')], test: 'SEC-237' },
  { name: 'any front end can run exec', edits: [skip('exec.terminal-only')], test: 'SEC-238' },
  {
    name: 'a place for a preview is taken unconditionally',
    edits: [setValue('preview.places-condition', "{ is: 'always' }")],
    breaks: 'P13',
    test: 'MUT-250',
  },
  {
    name: 'previews from before the limit are not counted',
    edits: [setValue('preview.count-existing', '[]')],
    breaks: 'P13',
    test: 'MUT-251',
  },
  {
    name: 'expiry is not checked again under the lease',
    edits: [skip('preview.idle-under-lease')],
    breaks: 'P13',
    test: 'MUT-252',
  },
  {
    name: 'any event brings an expired preview back',
    edits: [setCondition('preview.stays-expired', 'true')],
    breaks: 'P13',
    test: 'MUT-253',
  },
  {
    name: 'a plan is skipped when the changed files are unknown',
    edits: [replace('preview.unknown-files', 'true', 'false')],
    breaks: 'P13',
    test: 'MUT-254',
  },
  {
    name: 'the rules for previews apply to protected resources',
    edits: [setValue('preview.protected', '[]')],
    breaks: 'P13',
    test: 'SEC-250',
  },
  {
    name: 'a real run uses the policy in the working tree',
    edits: [replace('sim.working-policy', '$target ? $_ : $_', 'true')],
    test: 'MUT-260',
  },
  {
    name: 'a plan is approved without its detail',
    edits: [setCondition('detail.fail-plan', 'true')],
    test: 'SEC-285',
  },
  {
    name: 'a detail’s hash is not checked',
    edits: [replace('detail.verify-hash', '$_ !== $_', 'false')],
    test: 'SEC-286',
  },
  {
    name: 'init writes a migration that ignores its connection string',
    edits: [setCondition('init.migration-variable', 'true')],
    test: 'MUT-261',
  },
  { name: 'a GitLab job trusts a copy of its note', edits: [setCondition('gitlab.own-note', 'true')], test: 'SEC-436' },
  { name: 'a note runs quick actions', edits: [setValue('gitlab.quick-actions', '(body) => body')], test: 'SEC-437' },
  {
    name: 'a generated job gives pull requests a protected environment',
    edits: [setValue('init.ci-protected-preview', 'onPullRequest')],
    test: 'SEC-438',
  },
  {
    name: 'init leaves an environment unprotected',
    edits: [setValue('init.protect-environment', '[]')],
    test: 'SEC-305',
  },
  {
    name: 'init lets pull requests apply a stack',
    edits: [setCondition('init.no-stack-in-preview', 'true')],
    test: 'SEC-306',
  },
  {
    name: 'a preview hides production’s Netlify value',
    edits: [setCondition('netlify.convert-own-only', 'true')],
    test: 'SEC-242',
  },
  { name: 'a webhook’s URL is read with its secret', edits: [setValue('url-query.split', '$1')], test: 'SEC-241' },
  { name: 'an approval does not cover the selection', edits: [setValue('selection.digest', '{}')], test: 'SEC-280' },
  { name: 'a partial run supersedes the whole release', edits: [skip('selection.supersede')], test: 'SEC-280' },
  {
    name: 'anyone who can push replaces a protected resource by comment',
    edits: [skip('selection.authorize-replace')],
    test: 'SEC-282',
  },
  {
    name: 'a plan by comment on an open pull request gets production’s secrets',
    edits: [setValue('selection.merge-preview', "{ name: 'local-branch-plan', branch }")],
    test: 'SEC-315',
  },
  {
    name: 'a partial run orphans the lines that it leaves out',
    edits: [skip('selection.no-orphans')],
    test: 'MUT-280',
  },
  {
    name: 'a line takes the stack of one that is left out',
    edits: [setCondition('selection.left-out-owner', 'false')],
    test: 'MUT-280',
  },
  { name: 'a protected run loads an unmerged plugin', edits: [skip('plugins.merged-only')], test: 'SEC-450' },
  { name: 'an unmerged plugin’s line writes production', edits: [skip('plugins.protected-line')], test: 'MUT-446' },
  {
    name: 'commands with other plugins share workers',
    edits: [setCondition('plugins.shared-workers', 'true')],
    test: 'SEC-448',
  },
  { name: 'the approval check ignores a denial', edits: [setCondition('rules.deny', 'true')], test: 'SEC-330' },
  { name: 'an allow rule may match a loss', edits: [skip('rules.schema-never-allows')], test: 'SEC-1136' },
  { name: 'stored facts hide a loss', edits: [skip('rules.bound-risks')], test: 'MUT-1133' },
  {
    name: 'an approval carries over to an unseen loss',
    edits: [replace('once.losses', 'hasRisks($_)', 'false')],
    test: 'MUT-1135',
  },
  { name: 'the recheck ignores a new loss', edits: [skip('risks.new-loss')], test: 'MUT-1134' },
  { name: 'a skipped migration counts as rehearsed', edits: [skip('forecast.really-ran')], test: 'MUT-1130' },
  { name: 'an unread difference covers a migration', edits: [skip('forecast.unread')], test: 'MUT-1130' },
  {
    name: 'a retry hides an abandoned attempt',
    edits: [setCondition('forecast.missed-attempt', 'true')],
    test: 'MUT-1131',
  },
  {
    name: 'a run of older migrations covers a newer one',
    edits: [replace('forecast.mixed', 'mixed.has($_)', 'false')],
    test: 'MUT-1132',
  },
  { name: 'a runner executes any run’s jobs', edits: [setValue('runner.own-runs', 'true')], test: 'MUT-405' },
  { name: 'a runner goes on after a takeover', edits: [setCondition('runner.claim-lost', 'true')], test: 'MUT-406' },
  { name: 'a runner takes over a live run', edits: [setCondition('runner.live-run', 'true')], test: 'MUT-407' },
  { name: 'a runner takes over another scope', edits: [setValue('runner.same-place', 'listed')], test: 'MUT-407' },
  { name: 'any job runs a last check', edits: [setCondition('runner.check-needs', 'false')], test: 'MUT-4071' },
  { name: 'any state key is accepted', edits: [setValue('runner.wrong-key', 'undefined')], test: 'MUT-408' },
  {
    name: 'a plan reads the state key',
    edits: [setValue('runner.state-variables', '$2.environment')],
    test: 'MUT-409',
  },
  { name: 'an older job undoes a newer one', edits: [setValue('runner.older-job', 'undefined')], test: 'MUT-410' },
  {
    name: 'older code accepts a partial run',
    edits: [replace('selection.run-format', 'Math.max($_, 8)', '1')],
    test: 'MUT-281',
  },
  { name: 'every round replaces the resource', edits: [skip('selection.replace-once')], test: 'MUT-282' },
  {
    name: 'a targeted apply counts as a release of the stack',
    edits: [setValue('selection.targeted-entry', 'true')],
    test: 'MUT-283',
  },
];
