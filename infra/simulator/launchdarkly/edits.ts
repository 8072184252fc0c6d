import { z } from 'zod';
import { editsOf, entryOrThrow, findOrThrow, takeOut } from '../kit/edit.ts';
import { type Context, demoFlags, type FeatureFlag, newFlag } from './state.ts';

const edit = editsOf<Context>();
const where = z.strictObject({
  project: z.string().default(demoFlags.project),
  flag: z.string().default('new-checkout'),
});
const target = where.extend({
  environment: z.string().default(demoFlags.environment),
  kind: z.string().default('user'),
  key: z.string(),
  variation: z.int().min(0).nullable(),
});

/** Simulated user actions at LaunchDarkly. */
export const launchDarklyEdits = {
  'launchdarkly.flag': edit(
    where.extend({ variations: z.array(z.strictObject({ name: z.string().optional(), value: z.unknown() })) }),
    (input, { state }) => {
      state.flags.push(newFlag(input.project, input.flag, input.variations));
    },
  ),
  /** Deletes the flag, or only this environment of its project. A deleted project looks like a deleted flag. */
  'launchdarkly.delete': edit(
    where.extend({ environment: z.string().optional() }),
    ({ project, flag, environment }, ctx) => {
      const { flags } = ctx.state;
      const found = flagIn(ctx, project, flag);
      if (environment === undefined) takeOut(flags, found);
      else for (const one of flags) if (one.project === project) delete one.environments[environment];
    },
  ),
  /** `variation` is an index. Null removes the target. */
  'launchdarkly.target': edit(target, ({ project, flag, environment, kind, key, variation }, ctx) => {
    const config = entryOrThrow('environment', flagIn(ctx, project, flag).environments, environment);
    config.targets = config.targets.filter((one) => one.kind !== kind || one.key !== key);
    if (variation !== null) config.targets.push({ kind, key, variation });
  }),
} as const;

const flagIn = ({ state }: Context, project: string, flag: string): FeatureFlag =>
  findOrThrow(`flag ${flag}`, state.flags, (one) => one.project === project && one.key === flag);
