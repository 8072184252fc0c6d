/** Describes a plan's effects in the terms that rules use. */

import { allTools } from '../../iac/stack-tools.ts';
import { resourceOf } from '../../model/approval/differences.ts';
import { actionsOf, type Effect, isWrite, outputPlaceholder } from '../../model/approval/effect.ts';
import type { PlanDocument, PlannedLine } from '../../model/approval/plan-document.ts';
import type { LineFacts } from '../../model/approval/plan-facts.ts';
import { type OptIn, type RuleAction, ruleActions } from '../../model/config/rule.ts';
import { compareFingerprints } from '../../secrets/fingerprint.ts';
import type { SchemaSubject } from './schema-facts.ts';

/** One write of a plan. */
export interface Subject {
  readonly line: string;
  readonly ops: readonly string[];
  readonly types: readonly string[];
  /** The resource's key. Within a stack: the stack's key, `/` and the tool's address. */
  readonly resource: string;
  /** Only within a stack. `former` is the address that the resource moves from. */
  readonly inStack?: { readonly stack: string; readonly address: string; readonly former?: string };
  /** The address of what the ledger records: the resource, or its stack. */
  readonly recordedAs: string;
  readonly action: RuleAction;
  /** `action` and the other steps of the same change, such as the update after an import. */
  readonly actions: readonly RuleAction[];
  /** What those amount to, such as the deletion in a replacement. Only `deny` and `review` rules match these. */
  readonly implied: readonly RuleAction[];
  /** A `recreate` that also writes another value. `deny` and `review` rules match it as an update too. */
  readonly changesValue?: true;
  readonly paths: readonly string[];
  /** The outputs or attributes whose values are not known yet. */
  readonly unknown: readonly string[];
  /** The placeholders in `resource`. */
  readonly placeholders: readonly string[];
  readonly novel: readonly OptIn[];
  /** Only for a write that migrates a schema, unless it is known to lose nothing. */
  readonly schema?: SchemaSubject;
}

const movedFrom = 'move from ';

/** The effect for a whole stack counts only if the stack has no others, as when it cannot be planned yet. */
export function subjectsOf(
  line: PlannedLine,
  facts: LineFacts,
  kind: PlanDocument['kind'],
  isStackOp: (op: string) => boolean,
): Subject[] {
  const writes = line.effects.filter(isWrite);
  const opsOf = ({ address }: Effect): readonly string[] => facts.formerOps?.[address] ?? facts.ops;
  const heads = writes
    .filter((effect) => effect.action === 'run' && opsOf(effect).some(isStackOp))
    .map((effect) => ({ effect, prefix: `${effect.address.slice(0, -2)}/`, key: resourceOf(effect) }))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  const drifted = new Set(
    line.drift?.filter((one) => one.kind === 'changed' || one.kind === 'missing').map((one) => one.resource),
  );
  // A removal notes outside changes only for the whole line.
  const isEdited = kind !== undefined && line.warnings?.includes('edited') === true;
  const subjects = writes.map((effect): Subject => {
    const head = effect.action === 'run' ? undefined : heads.find(({ prefix }) => effect.address.startsWith(prefix));
    const [resource, ops] = [resourceOf(effect), opsOf(head?.effect ?? effect)];
    const inStack = head && placeInStack(head.key, resource, effect);
    const actions = stepsOf(effect);
    const unknown = facts.unknown?.[resource] ?? [];
    const adopts =
      actions.includes('adopt') || actions.includes('import') || (!kind && !head && actions.includes('move'));
    return {
      line: line.id,
      ops,
      types: inStack ? typesOf(inStack.address) : ops,
      resource,
      ...(inStack && { inStack }),
      recordedAs: (head?.effect ?? effect).address,
      action: effect.action as RuleAction,
      actions,
      implied: impliedBy(effect, kind),
      ...(!head && replacesValue(effect) && { changesValue: true }),
      paths: [...effect.paths.map(({ path }) => path), ...unknown],
      unknown: [...effect.waitsFor, ...unknown],
      placeholders: effect.waitsFor.map(outputPlaceholder).filter((mark) => resource.includes(mark)),
      novel: [
        ...(adopts ? ['adoption' as const] : []),
        ...(drifted.has(resource) || isEdited ? ['reconcile' as const] : []),
      ],
    };
  });
  const detailed = new Set(subjects.filter(({ inStack }) => inStack).map(({ recordedAs }) => recordedAs));
  const own = subjects.filter(({ inStack, recordedAs }) => inStack || !detailed.has(recordedAs));
  return [...own, ...hookSubjects(own, facts)];
}

/** Lets rules match changed Helm hooks. All objects of a Helm line share one release, so the line and release are copied from any of its subjects. */
function hookSubjects(subjects: readonly Subject[], { hookChanges = [] }: LineFacts): Subject[] {
  const sibling = subjects.find(({ inStack }) => inStack);
  if (!sibling?.inStack) return [];
  const { line, ops, recordedAs, inStack } = sibling;
  return hookChanges.map(({ address, action, paths }) => ({
    ...{ line, ops, recordedAs, action, paths, actions: [action], types: typesOf(address) },
    resource: `${inStack.stack}/${address}`,
    inStack: { stack: inStack.stack, address },
    ...{ implied: [], unknown: [], placeholders: [], novel: [] },
  }));
}

function placeInStack(stack: string, resource: string, { does = [] }: Effect): NonNullable<Subject['inStack']> {
  const former = does.find((one) => one.startsWith(movedFrom))?.slice(movedFrom.length);
  return { stack, address: resource.slice(stack.length + 1), ...(former !== undefined && { former }) };
}

function stepsOf(effect: Effect): RuleAction[] {
  const steps = new Set([effect.action, ...actionsOf(effect).map((one) => (one.startsWith(movedFrom) ? 'move' : one))]);
  const isPart = (action: RuleAction): boolean =>
    effect.action === 'replace' && (action === 'create' || action === 'delete');
  return ruleActions.filter((action) => steps.has(action) && !isPart(action));
}

function impliedBy({ action }: Effect, kind: PlanDocument['kind']): RuleAction[] {
  // mutation-point: rules.replace-deletes
  if (action === 'replace') return ['delete', 'create'];
  if (action === 'adopt') return ['update'];
  // A removal undoes commands, requests and manual steps by running or asking for their counterpart.
  return kind && (action === 'run' || action === 'todo') ? ['delete'] : [];
}

/** Not for a stack, where computed attributes make every replacement differ. */
const replacesValue = ({ action, before, after }: Effect): boolean =>
  action === 'replace' && !(before && after && compareFingerprints(before, after) === 'same');

const typesOf = (address: string): string[] =>
  allTools()
    .map((tool) => tool.typesOf?.(address))
    .find(Boolean) ?? [dottedType(address)];

/** The type in an address such as `module.app.aws_eip.pool[0]`. */
function dottedType(address: string): string {
  const names = address.replaceAll(/\[(?:"(?:[^"\\]|\\.)*"|\d+)\]/g, '').split('.');
  while (names[0] === 'module' && names.length > 2) names.splice(0, 2);
  return (names[0] === 'data' ? names[1] : names[0]) ?? '';
}
