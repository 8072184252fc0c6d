import { asFilters, ofEnvironment, ofNamedRun, ofRelease } from '../selectors/declarations.ts';
import {
  type CommandSpec,
  digest,
  digestFile,
  environment,
  flag,
  jobOutput,
  line,
  markdown,
  required,
  run,
  waiting,
} from './spec.ts';

export const approvalCommands = {
  approve: {
    summary: 'Approve a plan and apply it',
    details:
      'Only the changes in that plan are applied. If the plan is out of date, Lockkeeper plans again and requests a new approval.',
    arguments: [digest],
    options: [...waiting, ...jobOutput, digestFile],
    selectors: asFilters,
    examples: ['3f2a9c81e4d0'],
    load: async () => (await import('../commands/approval/decide.ts')).decideCommand('approve'),
  },
  reject: {
    summary: 'Reject a plan and end its run',
    arguments: [digest],
    options: [flag('--reason <text>', 'what is wrong; shown in the hold, the receipt and the audit export'), markdown],
    selectors: asFilters,
    examples: ['3f2a9c81e4d0', '3f2a9c81e4d0 --reason "Wrong region"'],
    load: async () => (await import('../commands/approval/decide.ts')).decideCommand('reject'),
  },
  withdraw: {
    summary: 'Withdraw your approval or rejection',
    details: 'Possible until the run acts on your decision. The approval request stays open.',
    arguments: [digest],
    selectors: ofNamedRun,
    examples: ['3f2a9c81e4d0'],
    load: async () => (await import('../commands/approval/withdraw.ts')).withdrawCommand,
  },
  confirm: {
    summary: 'Confirm that a manual step is done, and resume its run',
    arguments: [line],
    selectors: ofRelease,
    examples: ['dns'],
    load: async () => (await import('../commands/release/run.ts')).applyLineCommand('confirm'),
  },
  hotfix: {
    summary: 'Let one run skip the promotion order or a release window',
    details:
      'Needs an approver. `order` includes a rehearsal. It does not skip approval, rules or a freeze. The receipt and Slack show the reason.',
    arguments: [run],
    options: [
      required('--reason <text>', 'why the release cannot wait'),
      flag('--skip <gate>', 'skip only this; default: both').choices(['order', 'window']),
    ],
    selectors: ofNamedRun,
    examples: ['5d41402abc4b --reason "Checkout is down"'],
    load: async () => (await import('../commands/approval/hotfix.ts')).hotfixCommand,
  },
  hold: {
    summary: 'Stop releases in an environment until approvers decide',
    details:
      'No rule or earlier approval releases anything there, so this also stops a commit that is soaking. Covers every plan unless you pass --plan. --sha names the commit in question; the default is the tip of the default branch.',
    arguments: [environment],
    options: [required('--reason <text>', 'what is wrong')],
    selectors: { uses: ['plan', 'env', 'sha'], because: 'it holds the default branch' },
    examples: ['production --reason "Error rate is up in staging"'],
    load: async () => (await import('../commands/approval/hold.ts')).holdCommand('hold'),
  },
  unhold: {
    summary: 'Vote to lift the holds of an environment',
    details:
      'A hold ends once as many approvers as the environment requires have voted, not counting the authors of what it holds. Covers every plan unless you pass --plan.',
    arguments: [environment],
    selectors: {
      uses: ['plan', 'env'],
      refuses: [
        {
          names: ['pr', 'branch', 'sha'],
          message: 'env unhold votes on every hold of a plan, whatever its scope or commit.',
          hint: 'Leave out --pr, --branch and --sha.',
        },
      ],
    },
    examples: ['production'],
    load: async () => (await import('../commands/approval/hold.ts')).holdCommand('unhold'),
  },
  freeze: {
    summary: 'Block applies in an environment until a given time',
    details: 'You can still plan and approve during a freeze.',
    arguments: [environment],
    options: [
      required('--until <when>', 'date (2027-01-31), timestamp or duration (3d); at most 30 days'),
      required('--reason <text>', 'why the environment is frozen'),
    ],
    selectors: ofEnvironment,
    examples: ['production --until 3d --reason "Year-end close"'],
    load: async () => (await import('../commands/approval/freeze.ts')).freezeCommand('freeze'),
  },
  unfreeze: {
    summary: 'Lift a freeze and resume approved runs',
    arguments: [environment],
    selectors: ofEnvironment,
    examples: ['production'],
    load: async () => (await import('../commands/approval/freeze.ts')).freezeCommand('unfreeze'),
  },
} satisfies Record<string, CommandSpec>;
