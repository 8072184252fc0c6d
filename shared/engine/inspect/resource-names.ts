import { identityHash } from '../../model/ledger/identity.ts';
import type { ResourceChange } from '../../model/op/op.ts';
import type { NamedResource } from '../../model/run/run.ts';
import type { EvaluatedResource, InspectContext } from './inspect-context.ts';

/** The resources that a planned line names, used to detect conflicts between lines. */
export const namesOf = (resources: readonly EvaluatedResource[]): NamedResource[] =>
  resources.map(({ change, identity, verdict, standing, live }) => ({
    identity: identityHash(identity),
    label: change.label,
    ...(verdict.do === 'create' || verdict.do === 'update' || verdict.do === 'replace' ? { writes: true as const } : {}),
    ...(standing.entry ? { owns: true as const } : {}),
    ...(verdict.do === 'rely' && live?.kept ? { keeps: true as const } : {}),
  }));

/** Like {@link namesOf}, for names that contain pending outputs. Equal placeholders count as equal values. */
export const namesWithPlaceholders = ({ op, call }: Pick<InspectContext, 'op' | 'call'>, changes: readonly ResourceChange[]): NamedResource[] =>
  changes.map(({ key, label }) => ({ identity: identityHash({ adapter: op.adapter, account: call.identity, key }), label, writes: true as const }));
