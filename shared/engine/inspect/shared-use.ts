/** Adjusts the verdicts on resources that several scopes hold (P10). Writes nothing. */

import { type Problem, withAdvice } from '../../errors/error.ts';
import { entryOfKind } from '../../model/ledger/entry.ts';
import { moveStep } from '../../model/run/advice/run-steps.ts';
import { runAddress } from '../../model/run/run.ts';
import { type Claim, isUser } from '../../store/lease/claim.ts';
import { readPreviewHolders } from '../../store/lease/preview-holders.ts';
import {
  handedEntry,
  holderLabel,
  holderLabels,
  ownedEntry,
  ownRank,
  rankOf,
  readUsers,
} from '../../store/lease/uses.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { scopeAddress, scopeKey } from '../../table/keys.ts';
import type { EvaluatedResource, InspectContext } from './ownership/context.ts';
import { ownerText } from './ownership/ownership-conflict.ts';

/** A protected line takes a preview's resource, and a second repository is refused a default name. */
export async function withOtherOwner(job: InspectContext, resource: EvaluatedResource): Promise<EvaluatedResource> {
  const { ports, run, scope, line } = job;
  const { ownership, verdict, identity, live } = resource;
  const { claim } = ownership;
  if (ownership.owner.by !== 'other' && live && !ownership.entry) {
    const previews = await readPreviewHolders(ports.table, identity);
    return previews.length === 0 ? resource : { ...resource, previews };
  }
  if (ownership.owner.by !== 'other' || !claim || claim.scope === scope) return resource;
  if (line.spec.defaultName && scopeAddress(claim.scope).repository !== run.repository.id)
    return refused(resource, defaultNameTaken(job, resource, claim));
  const rank = ownRank(run, line.spec);
  // A recorded user may also take a resource that no longer matches. Neither side could change it otherwise.
  if (rank === 0 || !live || (verdict.do !== 'rely' && !isUser(claim, { scope, line: line.spec.id })))
    return withMoveHint(job, resource, claim);
  const ledger = await readLedgerLine(ports.table, claim.scope, claim.line);
  if (rankOf(claim.scope, ledger, run) >= rank) return withMoveHint(job, resource, claim);
  const held = ownedEntry(entryOfKind('resource', ledger, identity), claim);
  return {
    ...resource,
    ownership: { ...ownership, entry: held && handedEntry(held) },
    verdict: { do: 'take', from: holderLabel(claim, run) },
  };
}

/** An owner may not change what a higher rank uses, or recreate what its own rank uses. Other users are named in the plan. */
export async function withUsers(job: InspectContext, resource: EvaluatedResource): Promise<EvaluatedResource> {
  const { ports, run, scope, line } = job;
  const { ownership, verdict, identity, change } = resource;
  if (!ownership.claim || (verdict.do !== 'update' && verdict.do !== 'replace')) return resource;
  const users = (await readUsers(ports.table, run, identity, ownership.claim)).filter((user) => user.scope !== scope);
  const rank = ownRank(run, line.spec);
  const blocking = users.filter((user) => user.rank > rank || (verdict.do === 'replace' && user.rank === rank));
  if (blocking.length === 0) return users.length === 0 ? resource : { ...resource, users };
  const message = `Line ${line.spec.id} cannot ${verdict.do === 'replace' ? 'recreate' : 'change'} ${change.label}: it is used by ${holderLabels(blocking, run)}.`;
  const code = verdict.do === 'replace' ? 'RESOURCE_IN_USE' : 'OWNED_BY_OTHER_SCOPE';
  return refused(resource, { code, message, hint: ownResourceHint });
}

const ownResourceHint =
  'Give the line a resource of its own, with a name that no other plan or scope uses. `${ctx.scope}` differs between scopes.';

const refused = (resource: EvaluatedResource, problem: Problem): EvaluatedResource => ({
  ...resource,
  verdict: { do: 'refuse', problem },
});

function defaultNameTaken(
  { run, line }: InspectContext,
  { change }: EvaluatedResource,
  { scope, line: owner }: Claim,
): Problem {
  const name = JSON.stringify(`${slugOf(run.repository.name)}-\${ctx.env}-\${ctx.slug}`);
  return {
    code: 'OWNED_BY_OTHER_SCOPE',
    message: `${change.label} belongs to another repository: ${ownerText({ scope, line: owner })}. Default names do not include the repository.`,
    hint: `Give line ${line.spec.id} a \`${line.spec.defaultName}\`, such as ${name}. To share the resource on purpose, set it to the current one.`,
    details: { key: change.key, owner: { scope, line: owner } },
  };
}

const slugOf = (name: string): string => name.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');

/** Two plans declare the resource, so Lockkeeper did not move it by itself. */
function withMoveHint({ run, line }: InspectContext, resource: EvaluatedResource, claim: Claim): EvaluatedResource {
  const { verdict } = resource;
  const { plan } = scopeAddress(claim.scope);
  if (verdict.do !== 'refuse' || scopeKey({ ...runAddress(run), plan }) !== claim.scope) return resource;
  const move = moveStep({ plan, line: claim.line }, { plan: run.plan.name, line: line.spec.id }, run);
  return refused(
    resource,
    withAdvice(verdict.problem, `If the line moved, remove it from plan ${plan}.`, {
      ...move,
      to: 'transfer its resources now',
    }),
  );
}

/** Tells the reader of a plan or receipt whose resources the line takes, uses or changes. */
export function sharingNotes(
  { run, scope }: Pick<InspectContext, 'run' | 'scope'>,
  resources: readonly EvaluatedResource[],
): Readonly<Record<string, string>> {
  const takes = resources.flatMap(({ verdict, change, previews }) => {
    const from = verdict.do === 'take' ? verdict.from : previews && holderLabels(previews, run);
    return from ? `${change.label} from ${from}, which then cannot change or delete it` : [];
  });
  const uses = resources.flatMap(({ verdict, change, ownership: { claim } }) =>
    verdict.do === 'rely' && claim && claim.scope !== scope
      ? `${change.label}, owned by ${holderLabel(claim, run)}`
      : [],
  );
  const affects = resources.flatMap(({ users, change }) =>
    users ? `${change.label} is also used by ${holderLabels(users, run)}` : [],
  );
  const notes = Object.entries({ takes, uses, affects }).filter(([, texts]) => texts.length > 0);
  return Object.fromEntries(notes.map(([name, texts]) => [name, texts.join('; ')]));
}
