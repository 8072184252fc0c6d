import type { Problem } from '../../errors/error.ts';
import type { Path, PositionOf } from '../../yaml/path.ts';
import { readYaml, type YamlRead } from '../../yaml/read.ts';
import { policyFile, policyPath } from '../policy.ts';

/** A guard that is valid, but has no effect or another than it seems to. Never an error: that would stop all releases. */
export interface GuardWarning {
  /** Below the environment's block. */
  readonly path: Path;
  readonly message: string;
  readonly hint: string;
}

/** Parses the file again when the first position is asked for, because most policies have no warning. */
export function positionsInPolicy(text: Uint8Array | string): PositionOf {
  let read: YamlRead | undefined;
  return (path) => {
    read ??= readYaml(text, policyPath, policyFile);
    return 'tree' in read ? read.tree.positionOf(path) : { file: policyPath, line: 1, column: 1 };
  };
}

export const warningOf = (
  environment: string,
  { path, message, hint }: GuardWarning,
  positionOf: PositionOf,
): Problem => ({
  code: 'POLICY_DOUBTFUL',
  message,
  hint,
  at: positionOf(['environments', environment, ...path]),
});

/** A run's other warnings about the policy have no position. */
export const isGuardWarning = ({ code, at }: Problem): boolean => code === 'POLICY_DOUBTFUL' && at !== undefined;
