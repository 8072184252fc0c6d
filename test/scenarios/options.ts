/** The parts of a scenario file that do not depend on its moves, which `scenario.ts` adds. */

import { z } from 'zod';
import { settingsSchema } from '../../infra/simulator/registry/settings.ts';
import { ruleSchema } from '../../infra/simulator/wire/rule.ts';
import { editNames } from './edit-names.ts';
import { expectation } from './expectation.ts';

/** A list of lines (using the demo's providers), a whole file as a map, raw text, or `none` for no file. */
const fileSchema = z.union([z.array(z.record(z.string(), z.unknown())), z.record(z.string(), z.unknown()), z.string()]);

const fault = z.strictObject({
  /** The port call, such as `table.write` or `provider.fetch`. Defaults to any call. */
  of: z.string().optional(),
  /** Number of matching calls to let through first. */
  after: z.int().min(0).default(0),
  /** Matches only calls made for this line. */
  line: z.string().optional(),
  /** A crash `before` or `after` the call takes effect, a `lost` response, or an `unsent` request. */
  is: z.enum(['before', 'after', 'lost', 'unsent']),
});

const editList = z.array(z.partialRecord(z.enum(editNames), z.record(z.string(), z.unknown())));

export const stepOptions = {
  /** The pull request's branch, or `main`. Defaults to that of the previous step. */
  on: z.string().optional(),
  /** The acting user. */
  as: z.string().optional(),
  plan: fileSchema.optional(),
  /** Additional files in the commit, by path. Null deletes a file. */
  files: z.record(z.string(), z.string().nullable()).optional(),
  /** Provider faults during this step. */
  chaos: z.array(ruleSchema).optional(),
  fault: fault.optional(),
  /** Fails the next store calls whose key or queue name contains `key`. */
  down: z
    .strictObject({
      store: z.enum(['table', 'objects', 'queues']),
      key: z.string().default(''),
      times: z.int().min(1).default(1),
    })
    .optional(),
  /** Every message is delivered twice. */
  twice: z.literal(true).optional(),
  /** The newest message is delivered first. */
  backwards: z.literal(true).optional(),
  /** Sends no webhook and delivers no messages. */
  unheard: z.literal(true).optional(),
  /** Sends the webhook but leaves its messages queued. */
  undelivered: z.literal(true).optional(),
  /** Invariant checks to skip, each with a reason. */
  except: z
    .partialRecord(z.enum(['replay', 'leftovers', 'untouched', 'again', 'writes', 'advice']), z.string().min(10))
    .optional(),
  expect: expectation.optional(),
};

export const meanwhileOptions = {
  /** The steps run just before the provider request that matches this `METHOD /glob`. */
  at: z.string(),
  /** Number of matching requests to let through first. */
  after: z.int().min(0).default(0),
};

export const scenarioOptions = {
  /** A sentence about behaviour. */
  name: z.string().min(10),
  /** The invariants and protocol rules that it shows, such as `I2` or `P4`. */
  rules: z.array(z.string().regex(/^(I\d+|P\d+)$/)).default([]),
  /** `machine` is a local run, with no webhooks and a plan file from the working tree. */
  host: z.enum(['installation', 'machine']).default('installation'),
  plan: fileSchema.default([]),
  /** `lockkeeper.yaml` on the default branch, or `none`. By default kim, robin and alex approve production. */
  policy: fileSchema.optional(),
  settings: settingsSchema.optional(),
  /** Provider edits made before the first step. */
  world: editList.optional(),
  /** Keyed by `<name>` for all environments, or `<environment>/<name>`. Null deletes a secret. */
  secrets: z.record(z.string(), z.string().nullable()).optional(),
};

type Parsed<Shape extends z.ZodRawShape> = z.output<z.ZodObject<Shape>>;

export type Meanwhile = Parsed<typeof meanwhileOptions> & { readonly do: readonly Step[] };

/** A step's options. Use `moveOf` to read its move. */
export type Step = Parsed<typeof stepOptions> & { readonly meanwhile?: Meanwhile | undefined };

export type Scenario = Parsed<typeof scenarioOptions> & { readonly steps: readonly Step[] };
