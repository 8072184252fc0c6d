/** A policy that reports each rule which fires with a value that Conftest ignores, such as a boolean `deny if …`. */

import type { ConftestPolicy } from '../../../shared/model/config/policy.ts';
import { type RegoFile, singleValueRules } from '../../../shared/model/iac/rego-heads.ts';

export const probeNamespace = 'lockkeeper_probe';

/** Undefined if no rule can have such a value. Each warning's message is a rule's full name. */
export function probePolicy(
  files: readonly RegoFile[],
  { namespaces, regoVersion }: ConftestPolicy,
): string | undefined {
  const names = new Set(singleValueRules(files, namespaces).map(({ namespace, name }) => `${namespace}.${name}`));
  const rules = [...names].map((name) => {
    const head = regoVersion === 'v0' ? `warn["${name}"]` : `warn contains "${name}" if`;
    // Through JSON, a set becomes a list, and the compiler no longer objects to comparing it with other types.
    const value = `value := json.unmarshal(json.marshal(data.${name}))`;
    return `${head} { ${value}; not is_array(value); not is_number(value); value != false; value != null; value != ""; value != {} }`;
  });
  return rules.length === 0 ? undefined : [`package ${probeNamespace}`, ...rules, ''].join('\n');
}
