/** Warns a run's author and approvers of guards that do not work as they seem to. */

import { opsOf } from '../../approvals/rules/line-facts.ts';
import { imaginedChanges } from '../../engine/inspect/shared-settings.ts';
import type { Problem } from '../../errors/error.ts';
import type { ActiveLine, PlanLine, ReleaseContext } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { type GuardWarning, positionsInPolicy, warningOf } from '../../policy/guards/guard-warning.ts';
import type { KnownLine } from '../../policy/guards/op-shapes.ts';
import { ruleWarnings } from '../../policy/guards/rule-warnings.ts';
import { windowWarnings } from '../../policy/guards/window-warnings.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';

type Registry = Pick<Ports, 'registry'>;

/** A run's record is small. The `validate` command lists them all. */
const maxWarnings = 5;

export function knownLine(ports: Registry, line: ActiveLine, context: ReleaseContext): KnownLine {
  const op = ports.registry.find(line.adapter, line.op);
  const written = op?.writesEnvironment(line.params, line.provider, context);
  let resources: ReturnType<KnownLine['resources']> | undefined;
  return {
    id: line.id,
    ops: opsOf(line),
    environments: [context.environment, written ?? context.environment],
    migrates: op?.forwardOnly === true || op?.command?.of(line.params).migrations !== undefined,
    resources() {
      resources ??= imaginedChanges(ports, line, context).map(({ key, fields }) => ({
        address: key,
        paths: fields.map(({ path }) => path),
      }));
      return resources;
    },
  };
}

/** A line that may write anywhere, since its parameters are not resolved. */
export const declaredLine = (line: PlanLine): KnownLine => ({
  id: line.id,
  ops: opsOf(line),
  environments: undefined,
  resources: () => [],
});

interface GuardedRun {
  readonly policy: Policy;
  /** The policy file's text. */
  readonly text: string | undefined;
  readonly context: ReleaseContext;
  readonly lines: readonly ActiveLine[];
  /** Every line of the plan file, also those for other environments. */
  readonly declared: readonly PlanLine[];
  /** The environments that the run writes to. */
  readonly environments: readonly string[];
}

/** Covers windows, and `deny` and `review` rules. An `allow` rule that matches nothing lets nothing through. */
export function guardWarnings(ports: Registry, run: GuardedRun): Problem[] {
  const { policy, text = '', context } = run;
  const knows = policy.plans.length > 1 ? 'some plans' : 'only plan';
  const lines = (): KnownLine[] => [
    ...run.lines.map((line) => knownLine(ports, line, context)),
    ...run.declared.map(declaredLine),
  ];
  const found = run.environments.flatMap((environment) => {
    const { rules, windows } = environmentPolicy(policy, environment);
    const isStrict = ({ path }: GuardWarning): boolean => rules?.[Number(path[1])]?.verdict !== 'allow';
    const warnings = [
      ...(rules
        ? ruleWarnings(rules, { registry: ports.registry, environment, lines: lines(), knows }).filter(isStrict)
        : []),
      ...(windows ? windowWarnings(environment, windows) : []),
    ];
    return warnings.map((warning) => ({ environment, warning }));
  });
  const positionOf = positionsInPolicy(text);
  return found.slice(0, maxWarnings).map(({ environment, warning }) => warningOf(environment, warning, positionOf));
}
