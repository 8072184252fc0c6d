import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Project, projectIn, setConfig } from './program.ts';
import { blinded, disclosed, inClear, type Property, unknown } from './property.ts';
import { createReporter, type Form, type Reporter } from './reporter.ts';
import { planOf, type SavedPlan, unmet, violation } from './saved.ts';
import { type Backend, openBackend, type Properties, type Recorded, type StackState } from './stack.ts';
import { linked, nameOf, rootUrn, type Step, stepsTo, urnOf, urnsOf } from './steps.ts';

/** One call of the program. */
export interface FakeCall {
  readonly args: readonly string[];
  readonly folder: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly input: string;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /** Blocks until the process is interrupted. */
  readonly hang?: () => Promise<void>;
  readonly die?: () => void;
}

/** Ends the call with a message on standard error. */
class CliError extends Error {
  readonly exit: number;

  constructor(message: string, exit = 255) {
    super(message);
    this.exit = exit;
  }
}

/**
 * A fake Pulumi CLI. It keeps state and live resources in a folder (`PULUMI_BACKEND_URL=file://…`), runs small YAML programs, and imitates the
 * recorded output of Pulumi 3.259.0 (checked by `fake.test.ts`). The backend's `mischief` configures failures.
 * Its only resource options in the state are `retainOnDelete` and `protect`, which it does not enforce.
 * The night's area `pulumi` tests the rest with Pulumi itself.
 * @returns the exit status.
 */
export async function fakePulumi(call: FakeCall): Promise<number> {
  const url = call.environment['PULUMI_BACKEND_URL'];
  try {
    if (url === undefined && call.args[0] === 'version') return said(call.stdout, 'v3.259.0\n');
    if (url === undefined)
      throw new CliError('PULUMI_ACCESS_TOKEN must be set for login during non-interactive CLI sessions');
    return await command(call, openBackend(fileURLToPath(url)));
  } catch (thrown) {
    if (!(thrown instanceof CliError)) throw thrown;
    call.stderr(`error: ${thrown.message}\n`);
    return thrown.exit;
  }
}

async function command(call: FakeCall, backend: Backend): Promise<number> {
  const { args, stdout, stderr } = call;
  const [name = '', second = ''] = args;
  const { mischief } = backend;
  const played =
    mischief.plays?.[
      name === 'stack' || (name === 'destroy' && args.includes('--preview-only'))
        ? `${name} ${second.replace(/^--/, '')}`
        : name
    ];
  if (played !== undefined) {
    if (played.stdout !== undefined) stdout(played.stdout);
    for (let left = played.bytes ?? 0; left > 0; left -= 65_536) stdout('x'.repeat(Math.min(left, 65_536)));
    if (played.stderr !== undefined) stderr(played.stderr);
    return played.exit;
  }
  if (mischief.meanwhile?.before === name) {
    const { name: edited, outputs } = mischief.meanwhile;
    const world = backend.world();
    backend.setWorld({ ...world, [edited]: { ...world[edited], ...outputs } });
  }
  if (name === 'version') return said(stdout, `v${mischief.version ?? '3.259.0'}\n`);
  if (name === 'install') return said(stdout, 'Finished installing dependencies\n');
  const stack = flagValue(args, '--stack') ?? '';
  if (name === 'whoami')
    return said(stdout, JSON.stringify({ url: mischief.url ?? call.environment['PULUMI_BACKEND_URL'] }));
  const state = backend.read(stack);
  const answer = (): number => (mischief.losesAnswer === second ? 255 : 0);
  if (name === 'stack' && second === 'init') {
    if (state !== undefined) throw new CliError(`stack '${stack}' already exists`);
    backend.write(stack, { resources: [], outputs: {}, pending: [] });
    return answer();
  }
  if (state === undefined) throw new CliError(`no stack named '${stack}' found`, 6);
  if ((mischief.passphrase ?? '') !== (call.environment['PULUMI_CONFIG_PASSPHRASE'] ?? ''))
    throw new CliError('getting stack configuration: get stack secrets manager: incorrect passphrase', 1);
  if (name === 'stack' && second === 'rm') {
    if (state.resources.length > 0) throw new CliError(`'${stack}' still has resources; removal rejected`);
    backend.remove(stack);
    return answer();
  }
  if (name === 'stack')
    return said(
      stdout,
      `${JSON.stringify(second === 'export' ? exported(state, args) : outputs(state, args), null, 4)}\n`,
    );
  const project = projectIn(call.folder, stack, backend.world());
  if (project === undefined) throw new CliError('no Pulumi.yaml project file found');
  if (name === 'config') return configured(call, project, stack);
  const run: Run = { call, backend, project, stack, state };
  if (name === 'refresh') return refreshed(run);
  if (name === 'preview') return previewed(run, false);
  if (name === 'up') return updated(run, false);
  if (name === 'destroy') return args.includes('--preview-only') ? previewed(run, true) : updated(run, true);
  throw new CliError(`unknown command "${name}" for "pulumi"`);
}

const said = (write: (text: string) => void, text: string): number => {
  write(text);
  return 0;
};

const flagValue = (args: readonly string[], flag: string): string | undefined =>
  args.includes(flag) ? args[args.indexOf(flag) + 1] : undefined;

interface Run {
  readonly call: FakeCall;
  readonly backend: Backend;
  readonly project: Project;
  readonly stack: string;
  readonly state: StackState;
}

const exported = ({ resources, pending }: StackState, args: readonly string[]): object => ({
  version: 3,
  deployment: {
    manifest: { time: '2026-11-30T20:00:00Z', magic: 'm', version: 'v3.259.0' },
    resources: args.includes('--show-secrets') ? disclosed(resources as unknown as Property) : resources,
    pending_operations: pending.map((urn) => ({ resource: { urn }, type: 'creating' })),
  },
});

const outputs = (state: StackState, args: readonly string[]): Property =>
  (args.includes('--show-secrets') ? inClear : blinded)(state.outputs as Property);

function configured({ args, folder, input, stdout }: FakeCall, project: Project, stack: string): number {
  const name = args.at(-1) ?? '';
  if (args[1] === 'get')
    return said(
      stdout,
      JSON.stringify({ value: inClear(project.config[name.replace(`${project.name}:`, '')] ?? null) }),
    );
  setConfig(folder, stack, project.name, name, input.replace(/\n$/, ''), args.includes('--secret'));
  return 0;
}

const streams = ({ environment }: FakeCall): Form =>
  environment['PULUMI_ENABLE_STREAMING_JSON_PREVIEW'] === 'true' ? 'stream' : 'document';

const tellerOf = ({ call, project, backend }: Run, form: Form, planning: boolean): Reporter => {
  const config = Object.fromEntries(
    Object.entries(project.config).map(([name, value]) => [
      name.includes(':') ? name : `${project.name}:${name}`,
      value,
    ]),
  );
  return createReporter({
    form,
    planning,
    config,
    write: call.stdout,
    omits: planning ? undefined : backend.mischief.omits,
    refreshes: call.args[0] === 'refresh',
    listsAll: call.args.includes('--show-sames') && call.args.includes('--show-replacement-steps'),
  });
};

const rootStep = ({ stack, project }: Run): Step => ({
  op: 'same',
  urn: rootUrn(stack, project.name),
  type: 'pulumi:pulumi:Stack',
  custom: false,
});

/** Reports differences between live and recorded state without writing. */
function refreshed(run: Run): number {
  const { call, backend, state } = run;
  const { unreadable = [], unreached = [] } = backend.mischief;
  const target = flagValue(call.args, '--target');
  const reporter = tellerOf(run, streams(call), true);
  let failed = false;
  for (const old of state.resources.filter(({ urn }) => target === undefined || urn === target)) {
    const step: Step = { op: 'refresh', urn: old.urn, type: old.type, custom: old.custom, old, inputs: old.inputs };
    const name = nameOf(old.urn);
    reporter.begun(step);
    if (unreadable.includes(name)) {
      reporter.says('error', `Preview failed: cannot read ${name}`, old.urn);
      failed = true;
    } else if (target === undefined && unreached.includes(name)) failed = true;
    else {
      const live = old.custom ? backend.world()[name] : old.outputs;
      const op =
        live === undefined ? 'delete' : JSON.stringify(live) === JSON.stringify(old.outputs) ? 'same' : 'update';
      reporter.ended(step, live === undefined ? undefined : { ...old, outputs: live }, op);
    }
  }
  if (failed) reporter.says('error', 'preview failed');
  reporter.close(failed ? 'failed' : 'succeeded');
  return failed ? 255 : 0;
}

/** The state after a refresh. */
function readIn({ backend, state }: Run): StackState {
  const world = backend.world();
  const live = state.resources.flatMap((one) => {
    if (!one.custom) return [one];
    const found = world[nameOf(one.urn)];
    return found === undefined ? [] : [{ ...one, outputs: found }];
  });
  return { ...state, resources: live };
}

function previewed(run: Run, destroys: boolean): number {
  const { call, project, stack } = run;
  const state = call.args.includes('--refresh') ? readIn(run) : run.state;
  const steps = stepsTo(project, stack, state, destroys, call.args);
  const log = flagValue(call.args, '--event-log');
  if (log !== undefined) {
    if (call.environment['PULUMI_DEBUG_COMMANDS'] !== 'true') throw new CliError('unknown flag: --event-log');
    const logging = { ...run, call: { ...call, stdout: (text: string) => appendFileSync(log, text) } };
    reportPreview(run, tellerOf(logging, 'stream', true), steps, state, { destroys });
  }
  if (run.backend.mischief.documentCrashes && streams(call) === 'document') {
    call.stderr('panic: attempt to encrypt a secret with the panic crypter\n');
    return 1;
  }
  const fault = reportPreview(run, tellerOf(run, streams(call), true), steps, state, { destroys });
  const file = flagValue(call.args, '--save-plan');
  if (fault === undefined && file !== undefined) writeFileSync(file, JSON.stringify(planOf(steps)));
  return fault === undefined ? 0 : 255;
}

interface Ahead {
  readonly destroys: boolean;
  readonly plan?: SavedPlan | undefined;
}

/** Failures configured as `preview:<name>` or `refresh:<name>` occur here. */
function reportPreview(
  run: Run,
  reporter: Reporter,
  steps: readonly Step[],
  state: StackState,
  { destroys, plan }: Ahead,
): string | undefined {
  const { backend, project, stack } = run;
  reporter.begun(rootStep(run));
  // Not recorded: this follows `checkTargets` in Pulumi's source.
  const known = stepsTo(project, stack, state, destroys).map(({ urn }) => urn);
  const missing = [...urnsOf(run.call.args, 'target'), ...urnsOf(run.call.args, 'replace')].find(
    (urn) => !known.includes(urn),
  );
  if (missing !== undefined) {
    reporter.says('error', `error: Target '${missing}' could not be found in the stack.`, '');
    reporter.close('failed');
    return missing;
  }
  for (const step of steps) {
    const fault =
      backend.mischief.fails?.[`${run.call.args.includes('--refresh') ? 'refresh' : 'preview'}:${nameOf(step.urn)}`] ??
      (plan === undefined ? undefined : violation(plan, step));
    if (fault !== undefined) {
      reporter.says('error', `error: ${fault}`, step.urn);
      reporter.close('failed');
      return fault;
    }
    reporter.begun(step);
    reporter.ended(step);
  }
  const unseen = plan === undefined ? undefined : unmet(plan, steps);
  if (unseen !== undefined) reporter.says('error', `error: ${unseen.fault}`, unseen.urn);
  reporter.close(unseen === undefined ? 'succeeded' : 'failed', {
    urn: rootUrn(stack, project.name),
    old: state.outputs,
    ...(destroys ? {} : { now: outputsOf(run, state, steps) }),
  });
  return unseen?.fault;
}

function outputsOf({ project, stack }: Run, state: StackState, ahead: readonly Step[] = []): Properties {
  const pending = new Set(ahead.filter(({ op }) => op.startsWith('create')).map(({ urn }) => urn));
  const known = {
    ...state,
    resources: state.resources.map((one) => (pending.has(one.urn) ? { ...one, id: unknown, outputs: {} } : one)),
  };
  return linked(project.outputs as Property, project, stack, known) as Properties;
}

async function updated(run: Run, destroys: boolean): Promise<number> {
  const { call, backend, project, stack } = run;
  const { locked } = backend.mischief;
  if (locked !== undefined)
    throw new CliError(
      `the stack is currently locked by 1 lock(s). Either wait for the other process(es) to end or delete the lock file with \`pulumi cancel\`.\n  ${locked}`,
    );
  const refreshes = call.args.includes('--refresh');
  let state = refreshes ? readIn(run) : run.state;
  const steps = stepsTo(project, stack, state, destroys, call.args);
  const file = flagValue(call.args, '--plan');
  const plan = file === undefined ? undefined : (JSON.parse(readFileSync(file, 'utf8')) as SavedPlan);
  if (
    !call.args.includes('--skip-preview') &&
    reportPreview(run, tellerOf(run, streams(call), true), steps, state, { destroys, plan }) !== undefined
  )
    return 255;
  const reporter = tellerOf(run, streams(call) === 'stream' ? 'stream' : 'wide', false);
  if (refreshes)
    for (const old of run.state.resources) {
      const step: Step = { op: 'refresh', urn: old.urn, type: old.type, custom: old.custom, old, inputs: old.inputs };
      reporter.begun(step);
      reporter.ended(step, old, 'update');
    }
  reporter.begun(rootStep(run));
  const before = state.outputs;
  for (const planned of steps) {
    const step =
      planned.inputs === undefined
        ? planned
        : { ...planned, inputs: linked(wanted(run, planned), project, stack, state) as Properties };
    const key = `${step.op}:${nameOf(step.urn)}`;
    const fault = (plan === undefined ? undefined : violation(plan, step)) ?? backend.mischief.fails?.[key];
    reporter.begun(step);
    if (backend.mischief.dies === key) {
      backend.write(stack, { ...state, pending: [step.urn] });
      call.die?.();
      return 137;
    }
    if (backend.mischief.hangs === key) {
      backend.write(stack, state);
      // Listen first: a test interrupts as soon as it sees the note.
      const interrupted = call.hang?.();
      backend.note('hangs');
      await interrupted;
      reporter.says('error', 'update canceled');
      reporter.close('failed');
      return 1;
    }
    if (fault !== undefined) {
      reporter.says('error', `error: ${fault}`, step.urn);
      reporter.failed(step);
      reporter.close('failed');
      backend.write(stack, state);
      return 255;
    }
    const { next, made } = done(run, state, step);
    state = next;
    reporter.ended(step, made);
  }
  const now = destroys ? undefined : outputsOf({ ...run, state }, state);
  backend.write(stack, { ...state, outputs: now ?? {}, pending: [] });
  reporter.close('succeeded', {
    urn: rootUrn(stack, project.name),
    old: before,
    ...(now === undefined ? {} : { now }),
  });
  return 0;
}

function wanted({ project, stack }: Run, step: Step): Property {
  const one = project.resources.find(({ type, name }) => urnOf(stack, project.name, type, name) === step.urn);
  return (one?.inputs ?? step.inputs ?? {}) as Property;
}

/** Applies one step to the live resources and the state. */
function done(
  { backend }: Run,
  state: StackState,
  step: Step,
): { readonly next: StackState; readonly made?: Recorded } {
  const world = backend.world();
  const name = nameOf(step.urn);
  if (step.op === 'replace') return { next: state };
  if (step.op === 'same') {
    const withOptions = ({ retainOnDelete: _, protect: __, ...one }: Recorded): Recorded => ({
      ...one,
      ...step.options,
    });
    const resources = state.resources.map((one) => (one.urn === step.urn && !one.delete ? withOptions(one) : one));
    return { next: { ...state, resources } };
  }
  if (['delete', 'delete-replaced', 'discard'].includes(step.op)) {
    const { [name]: _, ...rest } = world;
    const gone = state.resources.filter((one) => !(one.urn === step.urn && one.id === step.old?.id));
    const isKept = step.old?.retainOnDelete || step.old?.external;
    if (!isKept && step.custom && !gone.some(({ urn }) => urn === step.urn)) backend.setWorld(rest);
    return { next: { ...state, resources: gone } };
  }
  const inputs = step.inputs ?? {};
  const id = step.op === 'update' || step.read ? (step.old?.id ?? name) : `${name}-${state.resources.length + 1}`;
  const recorded = {
    urn: step.urn,
    type: step.type,
    custom: step.custom,
    id: step.custom ? id : '',
    inputs,
    outputs: step.read ?? inputs,
  };
  const made: Recorded = { ...recorded, ...step.options, ...(step.read && { external: true }) };
  if (step.custom && !step.read) backend.setWorld({ ...world, [name]: inputs });
  const others = state.resources.map((one) =>
    one.urn === step.urn && step.op === 'create-replacement' ? { ...one, delete: true } : one,
  );
  return {
    next: { ...state, resources: [...others.filter((one) => one.urn !== step.urn || one.delete === true), made] },
    made,
  };
}
