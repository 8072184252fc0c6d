/**
 * A preview must not be able to migrate production. In an unprotected environment, no program receives a credential of a production
 * resource, directly or through other lines. Providers and claims are read anew each time, so an unchanged line is checked like a new one.
 */

import type { Problem } from '../../errors/error.ts';
import type { Params } from '../../model/config/plan.ts';
import { entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { Access } from '../../model/op/access.ts';
import { declaredOutputs } from '../../model/op/declared-outputs.ts';
import { isPlanning } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import { outputsIn } from '../../plan/references.ts';
import { leaves } from '../../plan/resolve.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import { hasUrlPassword } from '../../redact/url-passwords.ts';
import { readOnlyGuard } from '../../runtime/deadline.ts';
import { bindLineOp, opOf } from '../../runtime/line-call.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { type Holder, readClaim } from '../../store/lease/claim.ts';
import { holderLabel, ownedEntry, ownRank, rankOf } from '../../store/lease/uses.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { inBatches } from '../../table/in-batches.ts';
import { scopeAddress } from '../../table/keys.ts';
import { readDependencies, resolveLine } from './inputs.ts';
import type { RunSecrets } from './run-secrets.ts';

interface Check {
  readonly ports: WorkerPorts;
  readonly run: Run;
  readonly secrets: RunSecrets;
}

/** Why a line's credentials are refused. */
type Finding = Pick<Access, 'hint'> & { readonly production: string };

/**
 * Returns PRODUCTION_OUTPUT if `params` refer to an output that a program must not receive. The lines that they refer to must have their
 * results. While planning, it leaves to the apply what cannot be known yet.
 * @throws LockkeeperError if a provider cannot be asked, so that no value is released then either.
 */
export async function refuseProductionOutputs(check: Check, params: Params): Promise<Problem | undefined> {
  const { ports, run } = check;
  if (run.environment === alwaysProtected || run.settings.protectedEnvironments?.includes(run.environment))
    return undefined;
  const queue = outputsIn(params).map((used) => ({ ...used, given: `${used.line}.${used.output}` }));
  const [checked, followed] = [new Set<string>(), new Set<string>()];
  for (const { line: id, output, given } of queue) {
    const line = await readRunLine(ports.table, run.id, id);
    const reference = `${id}.${output}`;
    if (!line?.result) return refusal(run, given, reference, { production: `Line ${id} has no result to check.` });
    const isSecret = isSensitive(ports, line, output);
    if (isSecret && !checked.has(id)) {
      checked.add(id);
      const finding = await findProduction(check, line);
      if (finding) return refusal(run, given, reference, finding);
    }
    // An output that the plan file defines can repeat any input of its line, in any encoding.
    // mutation-point: production-output.follow-inputs
    const mayRepeatInputs = isSecret || !Object.hasOwn(opOf(ports, line.spec).outputs, output);
    if (!mayRepeatInputs || followed.has(id)) continue;
    followed.add(id);
    queue.push(...outputsIn(line.spec.params).map((used) => ({ ...used, given })));
  }
  return undefined;
}

function isSensitive(ports: WorkerPorts, { spec, result }: RunLine, output: string): boolean {
  const declared = declaredOutputs(opOf(ports, spec), spec.params)[output];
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

async function findProduction(check: Check, line: RunLine): Promise<Finding | undefined> {
  const { ports, run, secrets } = check;
  const { spec, result } = line;
  if (ownRank(run, spec) > 0) return { production: `Line ${spec.id} writes to a protected environment.` };
  const { op, call } = await bindLineOp(ports, run, line, secrets, readOnlyGuard);
  // These manage no resource: their outputs come from their inputs and from what policy gives them.
  if (op.manual || op.action || op.command) return undefined;
  const needs = await readDependencies(ports, run, line);
  const params = resolveLine(ports, run, line, needs.state === 'ready' ? needs.lines : [], secrets);
  const isNamed = leaves(params).every(
    ({ path, value }) => value.kind !== 'pending' || !op.keyParams.includes(path.split('.')[0] as string),
  );
  // mutation-point: production-output.ask-op
  const access = isNamed ? await op.access?.(params, call) : undefined;
  if (access?.production) return { ...access, production: access.production };
  const identityOf = (key: string): Identity => ({ adapter: op.adapter, account: call.identity, key });
  const own = (result?.stack ? [result.stack.key] : (result?.changes ?? []).map(({ key }) => key)).map(identityOf);
  const held = await inBatches([...own, ...(access?.keys ?? []).map(identityOf)], (one) => readHolders(check, one));
  // mutation-point: production-output.protected-holder
  const reason = held.find(({ refused }) => refused)?.refused;
  if (reason) return { production: `The resource of line ${spec.id} ${reason}.` };
  const isNew = isPlanning(run) && (result?.status === 'create' || result?.status === 'pending');
  const isCreated = own.length > 0 && held.slice(0, own.length).every(({ created }) => created);
  if (access || isNew || isCreated) return undefined;
  return {
    production: `Lockkeeper did not create the resource of line ${spec.id}, and cannot tell whether production uses it.`,
  };
}

/** `refused` completes a sentence about the resource. `created`: Lockkeeper created it, instead of adopting it. */
async function readHolders(
  { ports, run }: Check,
  identity: Identity,
): Promise<{ refused?: string | undefined; created?: boolean }> {
  const claim = await readClaim(ports, identity);
  if (!claim) return {};
  const holders = await inBatches([claim, ...(claim.users ?? [])], async (holder: Holder) => {
    const ledger = await readLedgerLine(ports.table, holder.scope, holder.line);
    return { holder, ledger, entry: entryOf(ledger, identity) };
  });
  const owned = ownedEntry(holders[0]?.entry, claim);
  const [refused] = holders
    // A user without an entry is gone, except that a derived use of a stack never has one (P10).
    .filter(({ holder, entry }) => holder === claim || entry || owned?.stack)
    .flatMap(({ holder, ledger }) => {
      const protection = protectionOf(run, holder, ledger);
      return protection
        ? `${holder === claim ? 'belongs to' : 'is used by'} ${holderLabel(holder, run)}, which ${protection}`
        : [];
    });
  return { refused, created: owned !== undefined && owned.createdBy !== 'adopted' };
}

function protectionOf(run: Run, { scope }: Holder, ledger: LedgerLine | undefined): string | undefined {
  if (rankOf(scope, ledger, run) > 0) return 'is protected';
  const { repository, environment } = scopeAddress(scope);
  // Only that repository's policy could tell, and it may have changed since the line last ran.
  return repository === run.repository.id || environment === 'preview' ? undefined : 'may be protected';
}
