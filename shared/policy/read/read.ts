/** Parses `lockkeeper.yaml` and reports all errors at once. An invalid policy stops the run and never falls back to the defaults. */

import { combinedError } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Policy } from '../../model/config/policy.ts';
import { describeType } from '../../text/quoted.ts';
import { byPosition, collectProblems } from '../../yaml/problem-collector.ts';
import { readYaml } from '../../yaml/read.ts';
import { shapeProblems } from '../../yaml/shape-problems.ts';
import { type ChooseReading, readingBySchema } from '../../yaml/unquoted.ts';
import { policyFile, policyOf, policyPath } from '../policy.ts';
import { policySchema } from '../schema/file.ts';
import { validateAccess } from './access-rules.ts';
import { checkShownTypes, validateDriftRules } from './drift-rules.ts';
import { checkAdapters, checkEnvironments, validateNames } from './name-rules.ts';
import { checkNotify, validateNotify } from './notify-rules.ts';
import { defaultMinLeaseMs, validateNumbers } from './number-rules.ts';
import { validateRules } from './plan-rules.ts';
import { policyCheck } from './policy-check.ts';
import { validatePreviewRules } from './preview-rules.ts';
import { validatePrincipals, validateSlackMembers } from './principal-rules.ts';
import { checkPromotion, validatePromotion } from './promotion-rules.ts';
import { validateSchemes } from './scheme-rules.ts';
import { checkSessionNames } from './session-names.ts';
import { validateWindows } from './window-rules.ts';

/** `policy` is set only if `problems` is empty. Both lists are in file order. Every problem is `POLICY_INVALID`. */
export interface PolicyParseResult {
  readonly policy?: Policy;
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** Optional facts about the installation to validate against. */
export interface PolicyLimits {
  /** Known adapters. Other names produce a warning. */
  readonly adapters?: readonly string[];
  /** Known `<adapter>.<op>` types. Near misses produce a warning. */
  readonly types?: readonly string[];
  /** Every op and recipe that a line can use. A rule that names another is an error. */
  readonly ops?: readonly string[];
  /** Accepts the addresses of secret sources that this process lacks, as every reader but a validator must. */
  readonly anyScheme?: true;
  /** The installation's minimum lease: the longer of five minutes and nine line timeouts (P3). */
  readonly leastLeaseMs?: number;
}

/** A provider rule accepts any type, and must match the plan's block, where an id such as `0123` is text. */
const scalarReading: ChooseReading = (scalar, path) => {
  // Elsewhere a number stays an error: `github: 7` may mean an account id, and must not authorise the login `7`.
  if (path[2] !== 'stacks' && path[2] !== 'providers') return 'parsed';
  const reading = readingBySchema(policySchema, path, scalar);
  if (reading !== 'ambiguous') return reading;
  return typeof scalar.value === 'number' ? 'text' : 'parsed';
};

/** `file` is the name used in messages. Never throws: invalid input is reported in `problems`. */
export function readPolicy(
  bytes: Uint8Array | string,
  file: string,
  { adapters, types, ops, anyScheme, leastLeaseMs = defaultMinLeaseMs }: PolicyLimits = {},
): PolicyParseResult {
  const read = readYaml(bytes, file, policyFile, scalarReading);
  if ('problems' in read) return { problems: read.problems, warnings: [] };
  const { value, positionOf, problems, warnings } = read.tree;
  if (!isPlainMap(value)) {
    if (problems.length > 0) return { problems: problems.toSorted(byPosition), warnings };
    const what =
      value === null ? 'the policy file is empty' : `a policy file must be a map, not ${describeType(value)}`;
    const message = `${what}: start it with \`version: 1\`, or delete it to use the defaults`;
    return { problems: [{ code: 'POLICY_INVALID', message, at: positionOf([]) }], warnings };
  }

  const { add, all } = collectProblems(problems);
  const whole = { value, path: [], positionOf, opening: '' };
  for (const problem of shapeProblems({ code: 'POLICY_INVALID', schema: policySchema, ...whole })) add(() => problem);
  const check = policyCheck(value, positionOf, add);
  validateNames(check);
  validateDriftRules(check);
  validatePreviewRules(check);
  validateWindows(check);
  validateRules(check, ops);
  validatePrincipals(check);
  validateSlackMembers(check);
  validateNumbers(check, leastLeaseMs);
  if (value['stack'] !== undefined && (value['installation'] ?? value['stack']) !== value['stack'])
    check.report(['stack'], '`stack` is an alias of `installation`, and they differ. Remove `stack`.');
  if (!anyScheme) validateSchemes(check);
  checkEnvironments(check);
  validateAccess(check);
  if (adapters) checkAdapters(check, adapters);
  if (types) checkShownTypes(check, types);
  const allWarnings = (): Problem[] => [...warnings, ...check.warnings].toSorted(byPosition);
  if (all().length > 0) return { problems: all(), warnings: allWarnings() };
  const policy = policyOf(policySchema.parse(value));
  validatePromotion(check, policy);
  validateNotify(check, policy);
  if (all().length > 0) return { problems: all(), warnings: allWarnings() };
  checkSessionNames(check, policy);
  checkPromotion(check, policy);
  checkNotify(check, policy);
  return { policy, problems: [], warnings: allWarnings() };
}

/**
 * Parses the policy file, or returns the default policy if `bytes` is undefined.
 * @throws LockkeeperError POLICY_INVALID with the first error. If there are several, `details.problems` lists them all.
 */
export function policyFrom(bytes: Uint8Array | string | undefined, limits: PolicyLimits = {}): Policy {
  if (bytes === undefined) return policyOf();
  // Runs with and without a plugin share one policy, and it is read before any plugin is loaded.
  const { policy, problems } = readPolicy(bytes, policyPath, { ...limits, anyScheme: true });
  if (policy === undefined) throw combinedError(problems);
  return policy;
}
