import { findHotfix } from '../../approvals/decisions/find-hotfix.ts';
import { wasTip } from '../../approvals/gate/was-tip.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy } from '../../model/config/policy.ts';
import { type Concern, distinctConcerns } from '../../model/promotion/concern.ts';
import type { Evidence } from '../../model/promotion/promotion.ts';
import type { Run } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readStage } from '../../store/promotion/stage.ts';

/** What is known against the commit of a run that has passed the promotion gate. Undefined if nothing is. */
export async function findConcerns(
  ports: Ports,
  run: Run,
  policy: Policy,
  from: Evidence | undefined,
): Promise<readonly Concern[] | undefined> {
  const { environment, settings } = run;
  const skipped = from ? undefined : environmentPolicy(policy, environment).after?.environment;
  const hotfix = (await findHotfix(ports, run, policy, 'order')) ?? (await findHotfix(ports, run, policy, 'window'));
  const own = hotfix && ({ is: 'hotfix', environment, by: hotfix.person.name, reason: hotfix.reason } as const);
  // The branch may have moved on since the run first passed the gate.
  const isKnown = from !== undefined || settings.promotion !== undefined;
  const concerns = distinctConcerns([
    // mutation-point: gate.concerns-travel
    ...(from?.concerns ?? (await skippedConcerns(ports, run, policy, skipped))),
    ...(settings.promotion?.concerns ?? []),
    ...(own ? [{ ...own, ...definedFields({ skipped }) }] : []),
    ...(isKnown || (await wasTip(ports, run)) ? [] : [{ is: 'never-tip' } as const]),
  ]);
  return concerns.length > 0 ? concerns : undefined;
}

/** A commit without evidence brings what the environments before still know of it. */
async function skippedConcerns(
  ports: Ports,
  run: Run,
  policy: Policy,
  environment: string | undefined,
): Promise<Concern[]> {
  if (environment === undefined) return [];
  const { candidate, soaked } = await readStage(ports.table, { ...run, environment });
  const known = [...soaked, ...(candidate ? [candidate] : [])].filter(({ commit }) => commit === run.commit);
  const before = await skippedConcerns(ports, run, policy, environmentPolicy(policy, environment).after?.environment);
  return [...before, ...known.flatMap(({ concerns = [] }) => concerns)];
}
