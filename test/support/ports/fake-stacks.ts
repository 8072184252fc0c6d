/** An in-memory infrastructure tool that creates one resource per variable, with configurable failures. */

import { createHash } from 'node:crypto';
import { attributeDigests } from '../../../shared/iac/diff/attribute-digests.ts';
import { decryptObject } from '../../../shared/iac/jobs/encrypted-object.ts';
import { unapprovedAddresses, unownedAddresses, unownedDeletions } from '../../../shared/iac/values/compare-changes.ts';
import { findTargetError } from '../../../shared/iac/values/targeting.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import {
  isEmptyState,
  type StateFacts,
  sampleResources,
  shortDigest,
  stateId,
} from '../../../shared/model/iac/state-facts.ts';
import type {
  StackChange,
  StackPlan,
  ToolFailure,
  ToolOutcome,
  ToolWork,
} from '../../../shared/model/iac/tool-work.ts';
import { stackKey } from '../../../shared/model/iac/tool-work.ts';
import type { MemoryObjects } from './memory-objects.ts';
import type { MemoryToolRunner } from './memory-tool-runner.ts';

/** The state that a tool keeps of one stack. */
export interface FakeState {
  lineage: string;
  serial: number;
  /** Stands for the ids of its resources. Default: the lineage. */
  ids?: string;
  /** Recorded and live resources. */
  readonly recorded: Map<string, string>;
  readonly live: Map<string, string>;
}

export interface FakeStacks {
  readonly bucket: Pick<MemoryObjects, 'bodies'>;
  readonly runner: MemoryToolRunner;
  /** By path and workspace. */
  readonly states: Map<string, FakeState>;
  /** The state lock's holder, if any. */
  lock: NonNullable<ToolFailure['lock']> | undefined;
  /** An apply fails after this many resources. */
  breaksAfter: number | undefined;
  /** The failing resource is left partly created. */
  halfMakes: boolean;
  /** Overrides the tool's outcome unless it returns undefined. */
  instead: ((work: ToolWork) => ToolOutcome | 'dies' | 'works' | undefined) | undefined;
  /** Addresses that an apply reports as differing from the plan. */
  differs: readonly string[];
  /** Whether a first apply to an empty state waits for the engine's judgment, as with the real tools. Off, so that most tests see one job. */
  checksNewStates: boolean;
  /** The tool output. */
  words: string;
  state(key?: string): FakeState;
  /** The command of each job. */
  jobs(): string[];
}

/** Makes a runner's processes run this tool. */
export function fakeStacks(bucket: Pick<MemoryObjects, 'bodies'>, runner: MemoryToolRunner): FakeStacks {
  const states = new Map<string, FakeState>();
  const self: FakeStacks = {
    bucket,
    runner,
    states,
    lock: undefined,
    breaksAfter: undefined,
    halfMakes: false,
    checksNewStates: false,
    instead: undefined,
    differs: [],
    words: 'Plan: some to add.',
    state(key = 'infra/net') {
      const found = states.get(key) ?? {
        lineage: `lineage of ${key}`,
        serial: 0,
        recorded: new Map(),
        live: new Map(),
      };
      states.set(key, found);
      return found;
    },
    jobs: () => runner.began.map(({ work }) => `${work.do}${work.destroys ? ' of a destroy' : ''}`),
  };
  runner.tool = (work) => self.instead?.(work) ?? run(self, work);
  return self;
}

export const toolFailed = (cause: ToolFailure['cause'], more: Partial<ToolFailure> = {}): ToolFailure => ({
  did: 'failed',
  cause,
  message: `The tool says ${cause}.`,
  diagnostics: [],
  ...more,
});

function run(self: FakeStacks, work: ToolWork): ToolOutcome {
  const state = self.state(stackKey(work.root));
  const answered = (outcome: object): ToolOutcome =>
    ({ format: 1, toolOutput: self.words, observed: factsOf(self, state), ...outcome }) as ToolOutcome;
  if (isUnexpected(self, work, factsOf(self, state))) return answered(toolFailed('state-unexpected'));
  if (self.lock && work.lock) return answered(toolFailed('busy', { lock: self.lock }));
  if (work.do === 'apply') return answered(applySaved(self, work, state));
  const plan = planOf(self, work, state);
  const known = [...desiredOf(work).keys(), ...state.recorded.keys()];
  const message = work.targeting && findTargetError(work.targeting, plan.changes, known);
  if (message !== undefined) return answered(toolFailed('target-missing', { message }));
  if (work.do === 'plan') return answered({ did: 'planned', plan });
  const unseen = work.approved ? unapprovedAddresses(work.approved.changes, plan.changes) : [];
  const beside = [...unseen, ...(work.only ? unownedAddresses(work.only, plan.changes, String) : [])];
  if (beside.length > 0) return answered(toolFailed('not-approved', { planned: plan }));
  if (work.deletable && unownedDeletions(work.deletable, plan.changes, String).length > 0)
    return answered(toolFailed('deletes-existing', { planned: plan }));
  return answered(applied(self, work, state, plan, desiredOf(work)));
}

function isUnexpected(
  { checksNewStates }: FakeStacks,
  { do: command, expects, approved }: ToolWork,
  found: StateFacts,
): boolean {
  const isNew = expects === 'none' && isEmptyState(found);
  const isStale = command === 'apply' && approved?.state === undefined && found.serial !== undefined;
  return command !== 'plan' && !isStale && expects !== stateId(found) && (checksNewStates || !isNew);
}

/** A state that is stored under several keys has the location of the first. */
function factsOf({ states }: FakeStacks, state: FakeState): StateFacts {
  const location = shortDigest([...states].find(([, one]) => one === state)?.[0]);
  const resources = [...state.recorded.keys()].map((address) => ({
    address,
    ids: [state.ids ?? state.lineage],
    provider: 'things',
  }));
  return { location, ...(state.serial > 0 && mark(state)), ...sampleResources(resources) };
}

const markOf = (value: string) => ({ key: 'stack', mac: createHash('sha256').update(value).digest('hex') });

const desiredOf = (work: ToolWork): Map<string, string> =>
  new Map(work.destroys ? [] : Object.entries(work.variables).map(([name, value]) => [`thing.${name}`, String(value)]));

function planOf(self: FakeStacks, work: ToolWork, state: FakeState): StackPlan {
  const desired = desiredOf(work);
  const secret = new Set(work.secretVariables.map((name) => `thing.${name}`));
  const changes = [...new Set([...desired.keys(), ...state.recorded.keys()])]
    .sort()
    .flatMap((address): StackChange[] => {
      const [now, wanted] = [state.live.get(address), desired.get(address)];
      const base = { address, type: 'thing', paths: ['value'] };
      const sides = {
        ...(now === undefined ? {} : { before: markOf(now) }),
        ...(wanted === undefined ? {} : { after: markOf(wanted) }),
      };
      if (work.targeting?.target?.includes(address) === false) return [];
      if (now !== undefined && wanted !== undefined && work.targeting?.replace?.includes(address))
        return [{ ...base, paths: [], actions: ['delete', 'create'], ...sides }];
      if (now === wanted) return [];
      if (wanted === undefined) return [{ ...base, paths: [], actions: ['delete'], ...sides }];
      if (now === undefined)
        return [
          {
            ...base,
            actions: ['create'],
            ...sides,
            ...(state.recorded.get(address) === wanted ? { putsBack: true as const } : {}),
          },
        ];
      if (wanted.startsWith('new:'))
        return [{ ...base, actions: ['delete', 'create'], replacePaths: ['value'], ...sides }];
      const shown = work.show.includes('thing#value') ? { shown: [{ path: 'value', before: now, after: wanted }] } : {};
      const putsBack = state.recorded.get(address) === wanted ? { putsBack: true as const } : {};
      return [{ ...base, actions: ['update'], ...sides, ...putsBack, ...shown }];
    });
  const drift = [...state.recorded].flatMap(([address, value]) =>
    state.live.get(address) === value || work.targeting?.target?.includes(address) === false
      ? []
      : [
          {
            member: 'infra',
            engine: 'terraform' as const,
            address,
            node: null,
            observedAt: '2026-01-01T00:00:00Z',
            read: 'plan' as const,
            status: state.live.has(address) ? ('drifted' as const) : ('missing' as const),
            ...(state.live.has(address)
              ? {
                  attributes: [
                    { path: 'value', fingerprints: { key: 'stack', after: markOf(state.live.get(address) ?? '').mac } },
                  ],
                }
              : {}),
          },
        ],
  );
  const bytes = Buffer.from(
    JSON.stringify({
      desired: [...desired],
      lineage: state.lineage,
      serial: state.serial,
      changes,
      made: self.runner.began.length,
    }),
  );
  const outputs = Object.fromEntries(
    [...desired].flatMap(([address, value]) =>
      state.live.get(address) === value
        ? [[address.slice('thing.'.length), { value, sensitive: secret.has(address) }]]
        : [],
    ),
  );
  const sidesOf = (address: string) => {
    const [before, after] = [state.live.get(address), desired.get(address)].map((value) => value && { value });
    return [address, { before, after, unknown: undefined, sensitive: [] }] as const;
  };
  const values = new Map(changes.map(({ address }) => sidesOf(address)));
  return {
    changes,
    ...(work.diff && {
      attributes: attributeDigests(changes, values, {
        id: 'stack',
        key: Buffer.from(work.fingerprintKey.key, 'base64'),
      }),
    }),
    drift,
    ...(state.serial > 0 ? { state: { lineage: state.lineage, serial: state.serial } } : {}),
    saved: { bytes: bytes.toString('base64'), sha256: sha256(bytes) },
    outputs,
    version: '1.11.4',
  };
}

function applySaved(self: FakeStacks, work: ToolWork, state: FakeState): Omit<ToolOutcome, 'format' | 'toolOutput'> {
  const plan = work.approved?.plan;
  const body = plan && self.bucket.bodies(plan.object).at(-1);
  let bytes: Buffer;
  try {
    bytes = decryptObject(body as string, plan as NonNullable<typeof plan>);
  } catch {
    return toolFailed('plan-altered');
  }
  if (sha256(bytes) !== plan?.sha256) return toolFailed('plan-altered');
  const saved = JSON.parse(bytes.toString()) as { desired: [string, string][]; serial: number; changes: StackChange[] };
  if (saved.serial !== state.serial) return toolFailed('state-moved');
  return applied(self, work, state, { changes: saved.changes }, new Map(saved.desired));
}

function applied(
  self: FakeStacks,
  work: ToolWork,
  state: FakeState,
  plan: Pick<StackPlan, 'changes'> & Partial<StackPlan>,
  desired: ReadonlyMap<string, string>,
): Omit<ToolOutcome, 'format' | 'toolOutput'> {
  const done: string[] = [];
  const wanted = plan.changes.map(({ address }) => address);
  for (const address of wanted) {
    if (self.breaksAfter !== undefined && done.length >= self.breaksAfter) {
      if (self.halfMakes) for (const kept of [state.live, state.recorded]) kept.set(address, 'half');
      return toolFailed('apply-failed', {
        done,
        notDone: wanted.filter((one) => !done.includes(one)),
        state: mark(state),
        ...(plan.version === undefined ? {} : { planned: plan as StackPlan }),
      });
    }
    const value = desired.get(address);
    for (const kept of [state.live, state.recorded])
      value === undefined ? kept.delete(address) : kept.set(address, value);
    state.serial += 1;
    done.push(address);
  }
  const secret = new Set(work.secretVariables);
  const outputs = Object.fromEntries(
    [...desired].map(([address, value]) => [
      address.slice('thing.'.length),
      { value, sensitive: secret.has(address.slice('thing.'.length)) },
    ]),
  );
  return {
    did: 'applied',
    ...(plan.version === undefined ? {} : { plan: plan as StackPlan }),
    changes: plan.changes,
    differs: self.differs,
    outputs,
    ...(state.serial > 0 ? { state: mark(state) } : {}),
    resources: [...state.recorded.keys()],
  } as Omit<ToolOutcome, 'format' | 'toolOutput'>;
}

const mark = ({ lineage, serial }: FakeState) => ({ lineage, serial });
