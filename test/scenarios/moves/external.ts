/** External changes to providers, secrets, the bucket and the table. */

import { z } from 'zod';
import { demo } from '../../../infra/simulator/seed.ts';
import { latestKey } from '../../../shared/store/receipts/chain.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../../shared/table/keys.ts';
import { commandEnds } from '../../support/ports/fake-commands.ts';
import { toolFailed } from '../../support/ports/fake-stacks.ts';
import { editNames } from '../edit-names.ts';
import { makeEdits, pullOf, type ScenarioFixture, setSecret } from '../fixture.ts';
import { move } from '../move.ts';

const names = z.array(z.string()).default([]);

function currentScope(fixture: ScenarioFixture, environment?: string): ScopeAddress {
  const { number, branch } = pullOf(fixture);
  const scope = branch === 'main' ? 'main' : `pr-${number}`;
  return {
    repository: String(demo.repositoryId),
    plan: 'main',
    environment: environment ?? (scope === 'main' ? 'production' : 'preview'),
    scope,
  };
}

interface ToolFailure {
  readonly fails?: string | null | undefined;
  readonly failsPlan?: string | null | undefined;
  readonly dies?: boolean | undefined;
}

function toolFailure(
  { words: toolOutput }: ScenarioFixture['house']['stacks'],
  { fails, failsPlan, dies }: ToolFailure,
): ScenarioFixture['house']['stacks']['instead'] {
  return (work) => {
    const cause = fails ?? (work.do === 'plan' ? failsPlan : undefined);
    if (dies) return 'dies';
    return cause ? { format: 1, toolOutput, ...toolFailed(cause as Parameters<typeof toolFailed>[0]) } : undefined;
  };
}

export const external = {
  /** Changes a provider or GitHub without sending an event. */
  edit: move(
    z.array(z.partialRecord(z.enum(editNames), z.record(z.string(), z.unknown()))),
    async (fixture, wanted) => {
      makeEdits(fixture, wanted);
      return {};
    },
  ),
  /** Sets secrets. Null deletes one. */
  secrets: move(z.record(z.string(), z.string().nullable()), async (fixture, values) => {
    for (const [name, value] of Object.entries(values)) setSecret(fixture, name, value);
    return {};
  }),
  /**
   * Configures the fake stack. `live` edits resources (null deletes). `serial` simulates external applies. `lock` sets the state lock.
   * `breaks` fails an apply after that many resources. `fails` fails every job, and `failsPlan` only plans. `dies` ends jobs without a result.
   * `differs` reports unplanned changes. `words` sets the tool output.
   */
  stack: move(
    z.strictObject({
      key: z.string().default('infra/net'),
      live: z.record(z.string(), z.string().nullable()).optional(),
      serial: z.int().optional(),
      lock: z.record(z.string(), z.string()).nullable().optional(),
      breaks: z.int().nullable().optional(),
      fails: z.string().nullable().optional(),
      failsPlan: z.string().nullable().optional(),
      dies: z.boolean().optional(),
      differs: z.array(z.string()).optional(),
      words: z.string().optional(),
    }),
    async ({ house: { stacks } }, { key, live = {}, serial = 0, lock, breaks, differs, words, ...instead }) => {
      const state = stacks.state(key);
      for (const [name, value] of Object.entries(live))
        value === null ? state.live.delete(`thing.${name}`) : state.live.set(`thing.${name}`, value);
      state.serial += serial;
      if (lock !== undefined) stacks.lock = lock ?? undefined;
      if (breaks !== undefined) stacks.breaksAfter = breaks ?? undefined;
      if (differs !== undefined) stacks.differs = differs;
      if (words !== undefined) stacks.words = words;
      if (Object.keys(instead).length > 0) stacks.instead = toolFailure(stacks, instead);
      return {};
    },
  ),
  /** Edits the release `web/shop` in the fake cluster `one`, or installs it by hand. */
  release: move(z.record(z.string(), z.string()), async ({ house: { clusters } }, values) => {
    const { releases } = clusters.at('one');
    const found = releases.get('web/shop') ?? { lineage: 'by hand', revisions: [values], live: {} };
    releases.set('web/shop', { ...found, live: { ...found.live, ...values } });
    return {};
  }),
  /** Says how the next command jobs end. */
  jobs: move(
    z.array(z.enum(commandEnds).or(z.strictObject({ notRun: names, unfinished: names, recorded: names }))),
    async ({ house: { commands } }, ends) => {
      commands.next = [...ends];
      return {};
    },
  ),
  /**
   * Says what the next migration jobs find in their database: the columns that they dropped and added, or why they could not read it.
   * `skipped` and `listed` are the files that the tool's table lacks afterwards, and had before. `noTable`: the table is unknown.
   */
  migrates: move(
    z.array(
      z.strictObject({
        drops: names,
        adds: names,
        rows: z.int().default(50_000),
        unread: z.string().optional(),
        skipped: names,
        listed: names,
        noTable: z.literal(true).optional(),
      }),
    ),
    async ({ house: { commands } }, found) => {
      commands.findings = found.map(({ drops, adds, rows, unread, skipped, listed, noTable }) => {
        const changes = [
          ...drops.map((name) => ({ is: 'dropped', kind: 'column', name, rows }) as const),
          ...adds.map((name) => ({ is: 'added', kind: 'column', name }) as const),
        ];
        return {
          schema: unread === undefined ? { is: 'read', changes, durationMs: 400 } : { is: 'unread', why: unread },
          ...(!noTable && { unrecorded: skipped, recordedEarlier: listed }),
        };
      });
      return {};
    },
  ),
  /** Makes later commands return the value of this variable as each of their outputs. */
  relay: move(z.string(), async ({ house: { commands } }, variable) => {
    commands.relayed = variable;
    return {};
  }),
  /** Replaces the scope's newest receipt, or some of its fields. */
  tamper: move(z.union([z.string(), z.record(z.string(), z.unknown())]), async (fixture, change) => {
    const key = latestKey(scopePath(currentScope(fixture)));
    const body = fixture.house.bucket.bodies(key).at(-1);
    if (body === undefined) throw new Error(`there is no ${key}`);
    fixture.house.bucket.plant(
      key,
      typeof change === 'string' ? change : JSON.stringify({ ...(JSON.parse(body) as object), ...change }),
    );
    return {};
  }),
  /** Replaces the newest object under a prefix, or some of its fields. */
  object: move(
    z.strictObject({
      under: z.string(),
      text: z.string().optional(),
      set: z.record(z.string(), z.unknown()).optional(),
    }),
    async (fixture, { under, text, set }) => {
      const key = fixture.house.bucket.keys().findLast((one) => one.startsWith(under));
      const body = key === undefined ? undefined : fixture.house.bucket.bodies(key).at(-1);
      if (key === undefined || body === undefined) throw new Error(`nothing is stored under ${under}`);
      fixture.house.bucket.plant(key, text ?? JSON.stringify({ ...(JSON.parse(body) as object), ...set }));
      return {};
    },
  ),
  /** Changes the first item of the current scope or newest run with this sort key prefix. */
  item: move(
    z.strictObject({
      of: z.enum(['scope', 'run']),
      sk: z.string(),
      set: z.record(z.string(), z.unknown()).optional(),
      remove: z.array(z.string()).optional(),
      gone: z.literal(true).optional(),
    }),
    async (fixture, { of, sk, set, remove, gone }) => {
      const run = fixture.house.runs().at(-1);
      const pk = of === 'run' ? `RUN#${run?.id}` : `SCOPE#${scopeKey(currentScope(fixture))}`;
      const found = fixture.house.memory.items().find((item) => item.pk === pk && item.sk.startsWith(sk));
      if (!found) throw new Error(`there is no item ${pk} ${sk}`);
      const change = gone ? ({ delete: true } as const) : { ...(set ? { set } : {}), ...(remove ? { remove } : {}) };
      await fixture.house.memory.table.write(found, change, { is: 'always' });
      return {};
    },
  ),
  /** Gives the scope's lease to a run that never releases it. */
  held: move(
    z.union([z.number(), z.strictObject({ minutes: z.number(), environment: z.string() })]),
    async (fixture, held) => {
      const now = fixture.house.clock.now();
      const { minutes, environment } = typeof held === 'number' ? { minutes: held, environment: undefined } : held;
      const key = { pk: `SCOPE#${scopeKey(currentScope(fixture, environment))}`, sk: 'LEASE' };
      const lease = {
        fence: 7,
        holder: 'somebody-else',
        grantedAt: now,
        expiresAt: now + minutes * 60_000,
        sealedAt: 7,
        writeId: 'held',
      };
      await fixture.house.memory.table.write(key, { put: lease }, { is: 'always' });
      return {};
    },
  ),
} as const;
