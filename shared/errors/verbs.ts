/** Everything that advice can ask a user to do with Lockkeeper. `shared/advice` spells it for each channel. */

export interface VerbRow {
  /** The words after `lockkeeper`, with any flag that is part of the verb. */
  readonly command: string;
  /** Its arguments, in order. */
  readonly takes?: readonly ('run' | 'digest' | 'line' | 'name' | 'environment')[];
  /**
   * What the command must be told, so that it works from any branch and folder.
   * - `scope`: the state, and the plan, environment and scope that the message is about
   * - `environment`: the state, and the environment and plan if the step names them
   * - `state`, `installation`, `plan`: only that
   */
  readonly selects: 'scope' | 'environment' | 'state' | 'installation' | 'plan' | 'nothing';
  /** The flags that a step may set. */
  readonly flags?: readonly string[];
  /** Flags that it cannot do without, with example values. */
  readonly needs?: { readonly until?: string; readonly reason?: string };
  /**
   * Which pull requests accept it as a comment.
   * - `any`: all of them
   * - `releasing`: those whose commit is released to the scope
   * - `own`: the one that the scope belongs to
   * - `request`: the one that shows the approval request
   */
  readonly comment?: 'any' | 'releasing' | 'own' | 'request';
  /** What it deletes. It is the goal of a step that names none, so that no advice hides a loss. */
  readonly loses?: string;
  /** `form`: the CI host can start it. Otherwise why no job may run it. Absent if it needs no state. */
  readonly inJob?: 'form' | { readonly refused: string };
  /** Why it does not work on a line that is a stack. */
  readonly notOnStacks?: string;
  /** It changes nothing, so it is no way out of a stopped state. */
  readonly reads?: true;
  /** Only an approver may do it: anywhere, or if an installation's policy protects the environment. */
  readonly by?: 'approver' | 'approver-if-protected';
}

const writesSecrets = { refused: 'it can write secrets to a file' } as const;

const ofRun = { takes: ['run'], selects: 'state', inJob: 'form' } as const;
const ofRequest = { takes: ['digest'], selects: 'state', inJob: 'form' } as const;
const ofScope = { selects: 'scope', inJob: 'form' } as const;
const ofLine = { ...ofScope, takes: ['line'] } as const;
const ofEnvironment = { takes: ['environment'], selects: 'environment', inJob: 'form' } as const;

const guarded = { by: 'approver-if-protected' } as const;

export const verbs = {
  plan: { command: 'plan', ...ofScope, flags: ['reconcile', 'unmanaged'] },
  apply: { command: 'apply', ...ofScope, flags: ['only', 'replace', 'recreate'], comment: 'releasing' },
  destroy: { command: 'destroy', ...ofScope },
  scan: { command: 'drift', ...ofScope },
  recover: { command: 'state recover', ...ofScope, flags: ['yes'] },
  'list-resources': { command: 'show', ...ofScope },
  'list-orphans': { command: 'resource prune', ...ofScope, comment: 'releasing' },
  'prune-all': { command: 'resource prune --all', ...ofScope, ...guarded, comment: 'releasing' },
  'forget-all': { command: 'resource forget --all', ...ofScope, ...guarded, comment: 'own' },
  'move-all': { command: 'resource move --all', ...ofScope, ...guarded, flags: ['to'], comment: 'own' },
  'reconcile-all': { command: 'apply --reconcile', ...ofScope },
  'latest-receipt': { command: 'run receipt', ...ofScope },

  confirm: { command: 'run confirm', ...ofLine, ...guarded, comment: 'releasing' },
  reconcile: { command: 'drift reconcile', ...ofLine, ...guarded, comment: 'releasing' },
  accept: {
    command: 'drift accept',
    ...ofLine,
    ...guarded,
    needs: { until: '7d', reason: 'why' },
    comment: 'releasing',
  },
  absorb: {
    command: 'drift absorb',
    ...ofLine,
    inJob: { refused: 'it edits the plan file' },
    notOnStacks: 'a stack’s resources are defined in its own files',
  },
  adopt: { command: 'resource adopt', ...ofLine, ...guarded, comment: 'releasing' },
  recreate: {
    command: 'resource recreate',
    loses: 'delete the line’s resources and create them again',
    ...ofLine,
    ...guarded,
    comment: 'releasing',
    notOnStacks: 'only a stack’s own tool can replace its resources',
  },
  prune: { command: 'resource prune', ...ofLine, ...guarded, comment: 'releasing' },
  forget: { command: 'resource forget', ...ofLine, ...guarded, flags: ['orphans'], comment: 'own' },
  move: { command: 'resource move', ...ofLine, ...guarded, flags: ['to', 'as'], comment: 'own' },

  approve: { command: 'approve', ...ofRequest, comment: 'request', by: 'approver' },
  reject: { command: 'reject', ...ofRequest, comment: 'request' },
  withdraw: { command: 'run withdraw', ...ofRequest, comment: 'any' },
  show: { command: 'show', ...ofRequest },
  'show-full': { command: 'show --full', ...ofRequest, inJob: { refused: 'it can print secrets' } },

  retry: { command: 'run retry', ...ofRun, comment: 'any' },
  cancel: { command: 'run cancel', ...ofRun, ...guarded, comment: 'any' },
  undo: {
    command: 'run undo',
    loses: 'remove what the run created',
    ...ofRun,
    ...guarded,
    flags: ['restore'],
    comment: 'any',
  },
  hotfix: { command: 'run hotfix', ...ofRun, needs: { reason: 'why' }, comment: 'any', by: 'approver' },
  log: { command: 'run log', reads: true, ...ofRun },
  receipt: { command: 'run receipt', reads: true, ...ofRun },
  output: {
    command: 'run output',
    reads: true,
    ...ofRun,
    takes: ['run', 'line'],
    inJob: { refused: 'it can print data' },
  },
  unsaved: { command: 'state unsaved', ...ofRun, takes: ['run', 'line'], flags: ['output'], inJob: writesSecrets },

  hold: { command: 'env hold', ...ofEnvironment, needs: { reason: 'why' }, comment: 'any' },
  unhold: { command: 'env unhold', ...ofEnvironment, comment: 'any', by: 'approver' },
  freeze: { command: 'env freeze', ...ofEnvironment, needs: { until: '1d', reason: 'why' } },
  unfreeze: { command: 'env unfreeze', ...ofEnvironment },
  rollback: {
    command: 'rollback',
    selects: 'environment',
    flags: ['to', 'include', 'exclude', 'reconcile'],
    comment: 'any',
    inJob: 'form',
  },
  status: { command: 'status', selects: 'environment', flags: ['history'], inJob: 'form' },
  'clean-up': { command: 'env clean-up', selects: 'state', inJob: 'form' },
  'list-runs': { command: 'run list', selects: 'state', flags: ['sha'], inJob: 'form' },
  export: { command: 'run receipt', selects: 'state', flags: ['export'] },
  ui: { command: 'ui', selects: 'state' },

  keys: { command: 'state keys', takes: ['name'], selects: 'state', flags: ['yes'], inJob: writesSecrets },
  'state-init': {
    command: 'state init',
    selects: 'nothing',
    flags: ['github', 'replace', 'force', 'new-password', 'review-role', 'output'],
    inJob: { refused: 'no job should have the URL of the database’s owner' },
  },
  'state-copy': {
    command: 'state copy',
    selects: 'nothing',
    flags: ['from', 'to', 'abort', 'state-dir'],
    inJob: writesSecrets,
  },

  doctor: {
    command: 'doctor',
    reads: true,
    selects: 'installation',
    flags: ['send-test', 'from-version'],
    inJob: 'form',
  },
  setup: {
    command: 'aws setup',
    selects: 'installation',
    flags: [
      'sim',
      'remove',
      'delete-data',
      'revert-drift',
      'repositories',
      'console',
      'no-console',
      'control-concurrency',
      'line-concurrency',
      'max-function-memory',
      'replace-slack',
      'replace-github-app',
      'replace-client-secret',
    ],
  },
  'set-secret': { command: 'aws secrets set', takes: ['name'], selects: 'installation', flags: ['replace'] },
  'list-secrets': { command: 'aws secrets list', selects: 'installation' },
  retire: { command: 'aws retire', takes: ['name'], selects: 'installation', flags: ['forget', 'yes'] },

  validate: { command: 'validate', reads: true, selects: 'plan' },
  init: {
    command: 'init',
    selects: 'nothing',
    flags: [
      'ci',
      'ci-source',
      'add-migrations',
      'app-host',
      'database',
      'database-variable',
      'production',
      'plan',
      'dry-run',
    ],
  },
  simulate: { command: 'apply --sim', selects: 'plan' },
  'list-edits': { command: 'drift simulate', selects: 'nothing' },
  'list-recipes': { command: 'tools recipes', selects: 'nothing' },
  recipe: { command: 'tools recipes', takes: ['name'], selects: 'nothing' },
  /** `name`: the command to explain. It defaults to the one that was run. */
  help: { command: '--help', selects: 'nothing' },
} as const satisfies Record<string, VerbRow>;

export type Verb = keyof typeof verbs;

/** False also for a verb of a newer version, which no channel can spell. */
export const changesSomething = ({ verb }: { readonly verb: Verb }): boolean =>
  Object.hasOwn(verbs, verb) && !(verbs[verb] as VerbRow).reads;
