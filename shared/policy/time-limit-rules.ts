import type { Problem } from '../errors/error.ts';
import { isPlainMap } from '../errors/quoted.ts';
import { roleTimeLimitMs } from '../model/iac/role-time-limit.ts';
import type { PositionOf } from '../yaml/path.ts';
import { durationMs } from './duration.ts';
import { selectValues } from './select.ts';

/** Warns about a `time_limit` that a role's credentials would not outlast. */
export function timeLimitWarnings(root: Readonly<Record<string, unknown>>, positionOf: PositionOf): Problem[] {
  return selectValues(root, ['environments', '*', 'stacks']).flatMap(({ value, path }): Problem[] => {
    const isCapped = isPlainMap(value) && (value['plan_role'] ?? value['apply_role']) && durationMs(String(value['time_limit'])) > roleTimeLimitMs;
    const message = `under a role the tool is interrupted after ${roleTimeLimitMs / 60_000} minutes, before its credentials expire: lower \`time_limit\``;
    return isCapped ? [{ code: 'POLICY_DOUBTFUL', message, at: positionOf([...path, 'time_limit']) }] : [];
  });
}
