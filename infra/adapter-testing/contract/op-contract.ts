/** Provider-independent tests that every op must pass. Describe an op with an {@link OpTrial} to run them. */

import { describe, expect, it } from 'vitest';
import { LockkeeperError, problemOf } from '../../../shared/errors/error.ts';
import {
  isKeep,
  isSecret,
  type Params,
  type PlanValue,
  type ReleaseContext,
} from '../../../shared/model/config/plan.ts';
import type { OpCall } from '../../../shared/model/op/call.ts';
import { declaredOutputs, type Op } from '../../../shared/model/op/op.ts';
import type {
  Applied,
  LiveResource,
  Reading,
  Recall,
  Remembered,
  ResourceChange,
} from '../../../shared/model/op/resource.ts';
import type { Resolved, ResolvedParams } from '../../../shared/model/op/value.ts';
import { matchesGlob } from '../../../shared/text/name-glob.ts';

/** The provider under test, created for each test. */
export interface TrialWorld {
  readonly call: Omit<OpCall, 'identity'>;
  /** Number of write requests so far. */
  writes(): number;
  /** Method and path of every request so far. */
  asked(): readonly string[];
  /** Performs the next write but drops its response. */
  loseNextAnswer(): void;
  /** Performs the next write but returns a malformed response. */
  answerNonsense(): void;
  /** Completes the provider's pending operations. */
  settle(): void;
  /** Deletes the project, site or other object that holds the resources. Without it, the contract answers every request with 404 instead. */
  deleteParent?(): void | Promise<void>;
  /** For a provider that `settle` cannot hurry: waits before the next poll. */
  wait?(seconds: number): Promise<void>;
  stop(): Promise<void>;
}

export interface OpTrial {
  readonly op: Op;
  /** The op's parameters, as written in a plan file. */
  readonly params: Params;
  /** Values of the secrets that `params` names, by reference. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** The credential used by the call, which must never appear in output. */
  readonly credential: string;
  /** Use `keeps` if destroy leaves the resource in place, as for a deployment. */
  readonly destroy: 'removes' | 'keeps';
  /** Use `refused` if the provider rejects a duplicate create. */
  readonly secondCreate: 'refused' | 'harmless';
  readonly world: () => Promise<TrialWorld>;
}

const maxRounds = 60;

/** Registers the contract's tests for one op. */
export function describeOpContract(trial: OpTrial): void {
  const { op } = trial;

  describe(`${op.adapter}.${op.name} satisfies the op contract:`, () => {
    it('the schema accepts the line and rejects unknown keys', () => {
      expect(op.params.safeParse(trial.params).success).toBe(true);
      expect(op.params.safeParse({ ...trial.params, surely_unknown: 'x' }).success).toBe(false);
    });

    it('applying defaults is idempotent', () =>
      withHarness(trial, ({ call }) => {
        const once = op.defaults(trial.params, call.context);
        expect(op.defaults(once, call.context)).toEqual(once);
      }));

    it('identity, read, diff, lookup and list write nothing', () =>
      withHarness(trial, async (harness) => {
        await harness.inspect();
        const [change] = (await harness.inspect()).changes;
        await op.lookup(remembered({ ...change, key: `${change?.key}-other` }), harness.call);
        await op.list?.(harness.params, harness.call);
        expect(harness.writes()).toBe(0);
      }));

    it('listing unmanaged resources needs no more permissions than reading', () =>
      withHarness(trial, async (harness) => {
        await harness.applyAll();
        await harness.inspect();
        const read = new Set(harness.asked());
        await op.list?.(harness.params, harness.call);
        expect(harness.asked().filter((request) => !read.has(request))).toEqual([]);
      }));

    it('restore returns to the captured value and is idempotent (P4)', () =>
      withHarness(trial, async (harness) => {
        const { resources } = await harness.applyAll();
        const { reading } = await harness.inspect();
        for (const made of resources) {
          const previous = op.capture?.(made.key, reading, harness.params);
          expect(previous === undefined || op.restore !== undefined).toBe(true);
          for (const _ of [1, 2]) if (previous) await op.restore?.(made, previous, harness.call);
          expect(await op.lookup(remembered(made), harness.call)).toMatchObject({ id: made.id, hash: made.hash });
        }
      }));

    it('a missing resource is planned as a create with its expected hash', () =>
      withHarness(trial, async (harness) => {
        const { changes } = await harness.inspect();
        expect(changes.map((change) => change.kind)).toEqual(changes.map(() => 'create'));
        const { resources } = await harness.applyAll();
        expect(hashes(resources)).toEqual(hashes(changes));
      }));

    it('a diff against empty live state gives the same creates without a request', () =>
      withHarness(trial, async (harness) => {
        const { changes } = await harness.inspect();
        const blind = op.diff(
          harness.params,
          { resources: [], outputs: {}, live: op.nothingLive },
          harness.call.context,
        );
        expect(blind.map(({ key, kind }) => [key, kind])).toEqual(changes.map(({ key }) => [key, 'create']));
        const valuesOf = (found: readonly ResourceChange[]) =>
          found.flatMap(({ fields }) => fields.map(({ path, hashAfter }) => [path, hashAfter]));
        expect(valuesOf(blind)).toEqual(valuesOf(changes));
      }));

    it('a second apply writes nothing', () =>
      withHarness(trial, async (harness) => {
        const first = await harness.applyAll();
        const before = harness.writes();
        const { reading, changes } = await harness.inspect();
        expect(changes.map((change) => change.kind)).toEqual(changes.map(() => 'unchanged'));
        const second = await op.apply(harness.params, reading, changes, harness.call);
        expect(harness.writes()).toBe(before);
        expect(second).toMatchObject({ done: true, created: [] });
        expect(hashes((second as Done).resources)).toEqual(hashes(first.resources));
      }));

    it('read, lookup and list return the same stable hash', () =>
      withHarness(trial, async (harness) => {
        const { resources } = await harness.applyAll();
        for (const _ of [1, 2]) {
          expect(hashes((await harness.inspect()).reading.resources)).toEqual(hashes(resources));
          for (const made of resources)
            expect(await op.lookup(remembered(made), harness.call)).toMatchObject({ hash: made.hash });
        }
      }));

    it('adopted lines plan no changes', () =>
      withHarness(trial, async (harness) => {
        if (!op.adopt) return;
        const keys = (await harness.applyAll()).resources.map(({ key }) => key);
        const lines = op.adopt(keys);
        expect(lines.flatMap((line) => line.keys).sort()).toEqual([...keys].sort());
        for (const line of lines) {
          expect(op.params.safeParse(line.params).success).toBe(true);
          const params = resolve(op.defaults(line.params, harness.call.context));
          const changes = op.diff(params, await op.read(params, harness.call), harness.call.context);
          expect(changes.map(({ key, kind }) => [key, kind])).toEqual(line.keys.map((key) => [key, 'unchanged']));
        }
      }));

    it('an apply from a stale read fails with "exists" and overwrites nothing', () =>
      withHarness(trial, async (harness) => {
        if (trial.secondCreate === 'harmless') return;
        const stale = await harness.inspect();
        const { resources } = await harness.applyAll();
        const again = op.apply(harness.params, stale.reading, stale.changes, harness.call);
        await expect(again).rejects.toMatchObject({
          problem: { code: 'PROVIDER_CONFLICT', details: { exists: true } },
        });
        expect(hashes((await harness.inspect()).reading.resources)).toEqual(hashes(resources));
      }));

    it('lookup finds a created resource by id and by key', () =>
      withHarness(trial, async (harness) => {
        for (const made of (await harness.applyAll()).resources) {
          const expected = { key: made.key, id: made.id, hash: made.hash };
          expect(await op.lookup(remembered(made), harness.call)).toMatchObject(expected);
          expect(await op.lookup(remembered({ ...made, id: undefined }), harness.call)).toMatchObject(expected);
        }
      }));

    it('lookup of an unknown id returns undefined even if the key exists', () =>
      withHarness(trial, async (harness) => {
        const [made] = (await harness.applyAll()).resources;
        expect(
          await op.lookup(remembered({ ...made, key: made?.key ?? '', id: 'never-was' }), harness.call),
        ).toBeUndefined();
      }));

    it.each(['loseNextAnswer', 'answerNonsense'] as const)(
      'after a lost create response (%s), lookup by key returns the expected hash',
      (fault) =>
        withHarness(trial, async (harness) => {
          const { reading, changes } = await harness.inspect();
          harness[fault]();
          const outcome = await op.apply(harness.params, reading, changes, harness.call).catch(problemOf);
          // An op may read the resource back if the provider has accepted the write.
          expect(outcome).toMatchObject(
            fault === 'answerNonsense' && 'done' in outcome
              ? { created: changes.map(({ key }) => key), resources: changes.map(({ hash }) => ({ hash })) }
              : { code: expect.stringMatching(/^PROVIDER_(TRANSIENT|RESPONSE)$/) },
          );
          for (const change of changes)
            expect(await op.lookup(remembered({ key: change.key, recall: change.recall }), harness.call)).toMatchObject(
              { hash: change.hash },
            );
        }),
    );

    it('destroy removes the resource and is idempotent', () =>
      withHarness(trial, async (harness) => {
        const { resources } = await harness.applyAll();
        for (const round of [1, 2]) {
          for (const made of resources) await op.destroy(made, harness.call);
          if (round === 1) await remaining(trial, resources, harness.call);
        }
      }));

    it('a resource whose parent was deleted counts as gone', () =>
      withHarness(trial, async (harness) => {
        const { resources } = await harness.applyAll();
        const { reading } = await harness.inspect();
        await harness.deleteParent?.();
        const call = harness.deleteParent ? harness.call : refusing(harness.call, 'PROVIDER_NOT_FOUND', 404);
        for (const made of resources) {
          const found = await op.lookup(remembered(made), call).catch((error: unknown) => problemOf(error).code);
          // A 404 for every request can also mean a credential without access, and an op may refuse to guess.
          if (found === 'PROVIDER_AUTH' && !harness.deleteParent) return;
          expect(found).toBeUndefined();
          expect(await op.lookup(remembered({ ...made, id: undefined }), call)).toBeUndefined();
          // The parent can also disappear between a lookup and its write.
          const previous = op.capture?.(made.key, reading, harness.params);
          if (previous) await op.restore?.(made, previous, call);
          await op.destroy(made, call);
        }
        const group = op.redeploy?.group(op.defaults(trial.params, call.context), call.context);
        if (group === undefined) return;
        const written = resources.map((made) => ({ ...remembered(made), changedAt: call.now() }));
        expect((await op.redeploy?.status?.(written, group, call)) ?? 'deployed').toBe('deployed');
        expect(await op.redeploy?.run(written, group, call)).toBe(false);
      }));

    it('a resource that the credential cannot reach does not count as gone', () =>
      withHarness(trial, async (harness) => {
        const { resources } = await harness.applyAll();
        const call = refusing(harness.call, 'PROVIDER_AUTH', 403);
        for (const made of resources)
          for (const id of [made.id, undefined])
            await expect(op.lookup(remembered({ ...made, id }), call)).rejects.toMatchObject({
              problem: { code: 'PROVIDER_AUTH' },
            });
      }));

    it('apply and read both return the declared immediate outputs', () =>
      withHarness(trial, async (harness) => {
        const { outputs } = await harness.applyAll();
        const immediate = Object.entries(declared(trial)).filter(([, spec]) => spec.available === 'immediate');
        expect(Object.keys(outputs).sort()).toEqual(immediate.map(([name]) => name).sort());
        const isReadable = ([name]: [string, unknown]): boolean => !declared(trial)[name]?.once;
        const readable = (all: object): object => Object.fromEntries(Object.entries(all).filter(isReadable));
        expect(readable((await harness.inspect()).reading.outputs)).toEqual(readable(outputs));
      }));

    it('keys, ids, labels, identity and diffs contain no secrets or credentials', () =>
      withHarness(trial, async (harness) => {
        const { changes } = await harness.inspect();
        const { resources, outputs } = await harness.applyAll();
        const open = Object.fromEntries(
          Object.entries(outputs).filter(([name]) => declared(trial)[name]?.sensitive !== true),
        );
        const shown = JSON.stringify([changes, resources, harness.call.identity, open]);
        for (const secret of [trial.credential, ...Object.values(trial.secrets ?? {})])
          expect(shown).not.toContain(secret);
        for (const [name, value] of Object.entries(outputs))
          if (declared(trial)[name]?.sensitive) expect(shown).not.toContain(String(value));
      }));
  });
}

/** A resource as the ledger remembers it. */
const remembered = ({
  key,
  id,
  recall,
}: {
  readonly key: string;
  readonly id?: string | undefined;
  readonly recall?: Recall | undefined;
}): Remembered => ({
  key,
  ...(id === undefined ? {} : { id }),
  ...(recall === undefined ? {} : { recall }),
});

/** The same call, to a provider that fails every request. */
const refusing = (call: OpCall, code: 'PROVIDER_NOT_FOUND' | 'PROVIDER_AUTH', status: number): OpCall => ({
  ...call,
  http: {
    send: ({ method, path }) =>
      Promise.reject(
        new LockkeeperError({ code, message: `${method} ${path} returned ${status}.`, details: { status } }),
      ),
  },
});

const declared = ({ op, params }: OpTrial) => declaredOutputs(op, params);

type Done = Extract<Applied, { done: true }>;

/** A provider with the op's parameters and call prepared. */
interface OpHarness extends TrialWorld {
  readonly params: ResolvedParams;
  readonly call: OpCall;
  inspect(): Promise<{ reading: Reading<unknown>; changes: readonly ResourceChange[] }>;
  /** Repeats read, diff and apply until done, as a requeued job does. */
  applyAll(): Promise<Done>;
}

async function withHarness(trial: OpTrial, test: (harness: OpHarness) => void | Promise<void>): Promise<void> {
  const world = await trial.world();
  try {
    await test(await createHarness(trial, world));
  } finally {
    await world.stop();
  }
}

function outsideForms({ effectForms = {} }: Op, changes: readonly ResourceChange[]): string[] {
  const lacking = (forms: readonly string[] = ['*'], names: readonly string[] = []): string[] =>
    names.filter((name) => !forms.some((form) => matchesGlob(form, name)));
  return changes.flatMap(({ key, fields }) => [
    ...lacking(effectForms.addresses, [key]),
    ...lacking(
      effectForms.paths,
      fields.map(({ path }) => path),
    ),
  ]);
}

async function createHarness({ op, params: written, secrets = {} }: OpTrial, world: TrialWorld): Promise<OpHarness> {
  const call: OpCall = { ...world.call, identity: await op.identity(world.call) };
  const params = resolve(op.defaults(written, call.context), secrets);
  const inspect = async (attempt = call) => {
    const reading = await op.read(params, attempt);
    const changes = op.diff(params, reading, call.context);
    expect(outsideForms(op, changes), 'keys and paths that `effectForms` lacks').toEqual([]);
    return { reading, changes };
  };
  const applyAll = async (): Promise<Done> => {
    let attempt = call;
    for (let round = 0; round < maxRounds; round++) {
      const { reading, changes } = await inspect(attempt);
      const applied = await op.apply(params, reading, changes, attempt);
      if (applied.done) return applied;
      expect(applied.seconds).toBeGreaterThanOrEqual(1);
      world.settle();
      await world.wait?.(applied.seconds);
      attempt = { ...call, begun: new Set(changes.filter(({ kind }) => kind === 'create').map(({ key }) => key)) };
    }
    throw new Error(`not done after ${maxRounds} rounds`);
  };
  return { ...world, params, call, inspect, applyAll };
}

/** Resolves parameters as the engine does once all values are known. */
export function resolve(params: Params, secrets: Readonly<Record<string, string>> = {}): ResolvedParams {
  return Object.fromEntries(Object.entries(params).map(([name, value]) => [name, leafOf(value, secrets)]));
}

function leafOf(value: PlanValue, secrets: Readonly<Record<string, string>>): Resolved {
  if (typeof value !== 'object') return { kind: 'known', value, sensitive: false };
  if (isSecret(value)) return { kind: 'known', value: secrets[value.secret] ?? '', sensitive: true, ref: value.secret };
  if (isKeep(value)) return { kind: 'keep' };
  if (Array.isArray(value)) return value.map((entry) => leafOf(entry, secrets));
  return resolve(value as Params, secrets);
}

const hashes = (found: readonly { readonly key: string; readonly hash?: string }[]): [string, string | undefined][] =>
  found.map(({ key, hash }): [string, string | undefined] => [key, hash]).sort(([a], [b]) => (a < b ? -1 : 1));

async function remaining(trial: OpTrial, resources: readonly LiveResource[], call: OpCall): Promise<void> {
  for (const made of resources) {
    const found = await trial.op.lookup(remembered(made), call);
    if (trial.destroy === 'removes') expect(found).toBeUndefined();
    else expect(found).toMatchObject({ id: made.id });
  }
}

export const context: ReleaseContext = {
  environment: 'preview',
  scope: 'pr-7',
  branch: 'feat/login',
  sha: '9c1f2e3d4b5a69788776655443322110ffeeddcc',
  pullRequest: 7,
};
