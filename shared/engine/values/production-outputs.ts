/**
 * A preview must not be able to migrate production. In an unprotected environment, no program receives a credential of
 * a production resource, directly or through other lines. Providers and claims are read anew each time, so an unchanged
 * line is checked like a new one.
 */

import type { Problem } from '../../errors/error.ts';
import type { Params } from '../../model/config/plan.ts';
import type { CredentialSource } from '../../model/ledger/command-entry.ts';
import type { Access } from '../../model/op/access.ts';
import type { OpCall } from '../../model/op/call.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { declaredOutputs, type Op } from '../../model/op/op.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { isPlanning } from '../../model/phase/phase.ts';
import { declaredKeysOf } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { outputsIn } from '../../plan/references.ts';
import { leaves } from '../../plan/resolve.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import { hasUrlPassword } from '../../redact/url-passwords.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { bindLineOp, opOf } from '../../runtime/line-call.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { ownRank, readHolding } from '../../store/lease/uses.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { inBatches } from '../../table/write.ts';
import { readProducer } from './carried-outputs.ts';
import { readDependencies, resolveLine } from './inputs.ts';
import type { RunSecrets } from './run-secrets.ts';

interface Check {
  readonly ports: WorkerPorts;
  readonly run: Run;
  readonly secrets: RunSecrets;
}

/** Why a line's credentials are refused. */
type Finding = Pick<Access, 'hint'> & { readonly production: string };

/** Without a `problem`, `sources` lists the resources that were checked. */
export interface CheckedOutputs {
  readonly problem?: Problem;
  readonly sources: readonly CredentialSource[];
}

const isProtectedRun = ({ environment, settings }: Run): boolean =>
  environment === alwaysProtected || settings.protectedEnvironments?.includes(environment) === true;

/**
 * Finds PRODUCTION_OUTPUT if `params` refer to an output that a program must not receive. The lines that they refer to
 * must have their results. While planning, it leaves to the apply what cannot be known yet.
 * @throws LockkeeperError if a provider cannot be asked, so that no value is released then either.
 */
export async function checkProductionOutputs(check: Check, params: Params): Promise<CheckedOutputs> {
  const { ports, run } = check;
  const sources: CredentialSource[] = [];
  if (isProtectedRun(run)) return { sources };
  const queue = outputsIn(params).map((used) => ({ ...used, given: `${used.line}.${used.output}` }));
  const followed = new Set<string>();
  for (const { line: id, output, given } of queue) {
    const line = await readProducer(ports, run.id, id);
    const refuse = (finding: Finding) => ({ problem: refusal(run, given, `${id}.${output}`, finding), sources });
    if (!line?.result) return refuse({ production: `Line ${id} has no result to check.` });
    const op = opOf(ports, line.spec);
    const isSecret = isSensitive(op, line, output);
    // The outputs of a line without a resource come from its inputs, and from what policy gives it.
    const hasResource = lineTraitsOf(op).hasTarget && line.spec.deferred === undefined;
    if (isSecret && hasResource && !sources.some((source) => source.line === id)) {
      const found = await checkLine(check, line);
      if ('production' in found) return refuse(found);
      sources.push(found);
    }
    // An output that the plan file defines can repeat any input of its line, in any encoding.
    // mutation-point: production-output.follow-inputs
    const mayRepeatInputs = isSecret || !Object.hasOwn(op.outputs, output);
    if (!mayRepeatInputs || followed.has(id)) continue;
    followed.add(id);
    queue.push(...outputsIn(line.spec.params).map((used) => ({ ...used, given })));
  }
  return { sources };
}

/** For values that were stored earlier: why one of their resources may be production's by now. */
export async function recheckSources(check: Check, sources: readonly CredentialSource[]): Promise<string | undefined> {
  const { ports, run, secrets } = check;
  for (const source of isProtectedRun(run) ? [] : sources) {
    const spec: LineSpec = { ...source, kind: 'inline', id: source.line, order: 0, needs: [], dependants: [] };
    const { op, call } = await bindLineOp(ports, run, { spec }, secrets, readOnlyGuard);
    const recorded = new Map(Object.entries(source.ids));
    const access = await op.access?.(resolveLine(ports, run, { spec }, [], secrets), { ...call, recorded });
    if (op.access && !access) {
      // A deleted resource opens nothing, but a renamed one still accepts its credentials.
      const found = await inBatches([...recorded], ([key, id]) => op.lookup({ key, id }, call));
      if (found.some(Boolean)) return `The resource of line ${source.line} was renamed.`;
      continue;
    }
    const finding = await findProduction(check, source, access ?? {});
    if (finding) return finding.production;
  }
  return undefined;
}

/** Whether a line's output is a credential. */
export function isSensitive(op: Op, { spec, result }: RunLine, output: string): boolean {
  const declared = declaredOutputs(op, spec.params)[output];
  const shown = result?.outputs[output];
  return Boolean(declared?.sensitive || declared?.once) || shown === null || hasUrlPassword(String(shown));
}

function refusal(run: Run, given: string, source: string, { production, hint }: Finding): Problem {
  const through = given === source ? '' : `, which may contain ${source}`;
  return {
    code: 'PRODUCTION_OUTPUT',
    message: `A program in the unprotected environment ${run.environment} cannot receive ${given}${through}. ${production}`,
    ...(hint && { hint }),
  };
}

async function checkLine(check: Check, line: RunLine): Promise<Finding | CredentialSource> {
  const { ports, run, secrets } = check;
  const { spec, result } = line;
  if (ownRank(run, spec) > 0) return { production: `Line ${spec.id} writes to a protected environment.` };
  const { op, call } = await bindLineOp(ports, run, line, secrets, readOnlyGuard);
  const needs = await readDependencies(ports, run, line);
  const params = resolveLine(ports, run, line, needs.state === 'ready' ? needs.lines : [], secrets);
  const isNamed = leaves(params).every(
    ({ path, value }) => value.kind !== 'pending' || !op.keyParams.includes(path.split('.')[0] as string),
  );
  // mutation-point: production-output.ask-op
  const access = isNamed ? await op.access?.(params, call) : undefined;
  const isNew = isPlanning(run) && (result?.status === 'create' || result?.status === 'pending');
  const source = await sourceOf(check, line, call, op.access ? params : {});
  return (await findProduction(check, source, access ?? (isNew ? {} : undefined))) ?? source;
}

async function sourceOf(
  { ports, run }: Check,
  { spec, result }: RunLine,
  call: OpCall,
  params: ResolvedParams,
): Promise<CredentialSource> {
  const { id: line, adapter, op, provider } = spec;
  const hidden = opOf(ports, spec).hiddenParams?.(spec.params) ?? [];
  const plain = leaves(params).flatMap(({ path, value }) => {
    if (value.kind !== 'known' || value.sensitive || path.includes('.') || hidden.includes(path)) return [];
    return ports.redactor.contains(String(value.value)) ? [] : [[path, value.value]];
  });
  const keys = result ? declaredKeysOf(result) : [];
  const ledger = await readLedgerLine(ports.table, runScope(run), line);
  const ids = (ledger?.entries ?? []).flatMap(({ key, id }) => (id && keys.includes(key) ? [[key, id]] : []));
  return {
    line,
    adapter,
    op,
    provider,
    account: call.identity,
    keys,
    ids: Object.fromEntries(ids),
    params: Object.fromEntries(plain),
  };
}

/** @param access undefined if the op cannot tell. Only a resource that Lockkeeper created passes then. */
async function findProduction(
  { ports, run }: Check,
  { line, adapter, account, keys }: CredentialSource,
  access: Access | undefined,
): Promise<Finding | undefined> {
  if (access?.production) return { ...access, production: access.production };
  const held = await inBatches([...keys, ...(access?.keys ?? [])], (key) =>
    readHolding(ports.table, run, { adapter, account, key }),
  );
  // mutation-point: production-output.protected-holder
  const protection = held.find((one) => one.protection)?.protection;
  if (protection) return { production: `The resource of line ${line} ${protection}.` };
  if (access || (held.length > 0 && held.every(({ isCreated }) => isCreated))) return undefined;
  return {
    production: `Lockkeeper did not create the resource of line ${line}, and cannot tell whether production uses it.`,
  };
}
