/** Which resources a line declares, from its configuration alone. Reads neither the ledger nor the provider. */

import { canonicalJson } from '../../../json/canonical-json.ts';
import {
  type ActiveLine,
  isFrom,
  isKeep,
  type Params,
  type PlanValue,
  type ReleaseContext,
} from '../../../model/config/plan.ts';
import { matchesStackKey, stackKey } from '../../../model/iac/tool-work.ts';
import { describeEntry } from '../../../model/kinds/entry-kinds.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import { stackOpOf, traitsOfKind } from '../../../model/op/line-kind.ts';
import type { Op } from '../../../model/op/op.ts';
import type { Resolved } from '../../../model/op/value.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { Run } from '../../../model/run/run.ts';
import { resolveParams } from '../../../plan/resolve.ts';
import { contextOf, opOf } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { emptyReading } from './context.ts';

export interface Declaration {
  readonly line: string;
  readonly adapter: string;
  readonly provider: Params;
  readonly isStack: boolean;
  /** It can take over the objects of any release, whatever the tool. */
  readonly isInCluster: boolean;
  readonly keys: readonly string[];
  /** Keys that are only partly known, because they contain an output or a secret. */
  readonly patterns: readonly KeyPattern[];
}

interface KeyPattern {
  readonly start: string;
  readonly end: string;
}

type DeclaringLine = Pick<ActiveLine, 'id' | 'adapter' | 'op' | 'params' | 'provider'>;

export function declarationOf(
  ports: Pick<Ports, 'registry'>,
  context: ReleaseContext,
  line: DeclaringLine,
): Declaration {
  const op = opOf(ports, line);
  const stack = stackOpOf(op);
  const known = {
    line: line.id,
    adapter: line.adapter,
    provider: line.provider,
    isStack: stack !== undefined,
    isInCluster: stack?.inCluster === true,
  };
  try {
    // Whatever differs between two different stand-ins comes from an unknown value.
    const first = keysWith(op, line.params, context, 'aaaaaaaa');
    const second = keysWith(op, line.params, context, 'bbbbbbbb');
    const patterns = first.flatMap((key, at) => (key === second[at] ? [] : [patternOf(key, second[at] ?? '')]));
    return { ...known, keys: first.filter((key, at) => key === second[at]), patterns };
  } catch {
    // The op does not accept the stand-ins, so the line may declare anything.
    return { ...known, keys: [], patterns: [{ start: '', end: '' }] };
  }
}

function keysWith(op: Op, params: Params, context: ReleaseContext, standIn: string): string[] {
  const stack = stackOpOf(op);
  const resolve = (name: string, value: PlanValue): [string, Resolved] => {
    const output = stack || op.keyParams.includes(name) ? standIn : undefined;
    const sources = { output: () => ({ value: output, sensitive: false }), secret: () => standIn };
    return [name, resolveParams({ value }, sources)['value'] as Resolved];
  };
  const resolved = Object.fromEntries(
    Object.entries(params).map(([name, value]) => resolve(name, keepAsPending(value))),
  );
  if (stack) return [stackKey(stack.of(resolved).root)];
  return op.diff(resolved, emptyReading(op), context).map(({ key }) => key);
}

/** Treats `{ keep: true }` as an unknown value. The keys are computed as if nothing existed, and then there is no value to keep. */
export function keepAsPending(value: PlanValue): PlanValue {
  if (isKeep(value)) return { from: 'kept.value' };
  if (Array.isArray(value)) return value.map(keepAsPending);
  if (typeof value !== 'object' || value === null || isFrom(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, keepAsPending(member as PlanValue)]));
}

function patternOf(left: string, right: string): KeyPattern {
  let [start, end] = [0, 0];
  while (start < left.length && left[start] === right[start]) start += 1;
  while (end < left.length - start && left.at(-1 - end) === right.at(-1 - end)) end += 1;
  return { start: left.slice(0, start), end: left.slice(left.length - end) };
}

/** Whether the line declares the entry's key. Policy can add a backend to a stack's key. The account is not compared. */
export const declaresKey = ({ adapter, keys, isStack }: Declaration, entry: Identity): boolean =>
  adapter === entry.adapter && keys.some((key) => (isStack ? matchesStackKey(entry.key, key) : key === entry.key));

export const matchesPattern = ({ adapter, patterns }: Declaration, entry: Identity): boolean =>
  adapter === entry.adapter &&
  patterns.some(({ start, end }) => entry.key.startsWith(start) && entry.key.endsWith(end));

/** Tests whether a line of the run is certain to declare the resource's key. */
export const declaredBy =
  ({ ports, run }: { readonly ports: Pick<Ports, 'registry'>; readonly run: Run }, identity: Identity) =>
  (line: LineSpec): boolean =>
    declaresKey(declarationOf(ports, contextOf(run), line), identity);

/** False only if a line of a run certainly does not declare the resource: it names other keys, or another account. */
export function mayDeclareIdentity(
  ports: Pick<Ports, 'registry'>,
  context: ReleaseContext,
  line: LineSpec,
  identity: Identity,
): boolean {
  if (line.account && canonicalJson(line.account) !== canonicalJson(identity.account)) return false;
  const declaration = declarationOf(ports, context, line);
  return declaresKey(declaration, identity) || matchesPattern(declaration, identity);
}

/**
 * Whether a line that was never applied may turn out to hold the entry's resource. Any such stack may: only its tool can tell which state it has.
 * @param recorded the entries of the declaring line.
 */
export function mayDeclare(declaration: Declaration, recorded: readonly Entry[], entry: Entry): boolean {
  const applied = recorded.filter(
    (held) =>
      !held.orphan && (!traitsOfKind(held).isWhole || (held.cleanAt ?? describeEntry(held).stateVersion) !== undefined),
  );
  if (!declaration.isStack) return applied.length === 0 && matchesPattern(declaration, entry);
  const isApplied = applied.some((held) => declaresKey(declaration, held) || matchesPattern(declaration, held));
  const isAlike =
    entry.adapter === declaration.adapter || (declaration.isInCluster && describeEntry(entry).isInCluster === true);
  return !isApplied && traitsOfKind(entry).isWhole && isAlike;
}
