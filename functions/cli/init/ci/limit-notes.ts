import type { Host } from './host.ts';
import { shortRunnerNotes } from './job-time.ts';
import { environmentsOf, type Pipeline } from './pipeline.ts';

/** Where the plans and the policy need more time or secrets than the host gives a new organization. */
export function limitNotes(host: Host, pipeline: Pipeline): string[] {
  const { limits } = host;
  return [
    ...environmentsOf(pipeline).flatMap(({ environment, time }) => shortRunnerNotes(environment, time, limits)),
    ...host
      .secretGroups(pipeline)
      .filter(({ secrets }) => secrets.length > limits.maxSecrets)
      .map(
        ({ environment, secrets }) =>
          `${environment} needs ${secrets.length} secrets, but the host stores at most ${limits.maxSecrets}. Move some to a secret manager, and refer to them by its addresses instead of env://.`,
      ),
  ];
}
