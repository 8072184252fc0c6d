/** What a plan does about the fields that others set too: it leaves them, takes them over, or warns that they stay. */

import type { Comparison } from '../../../../shared/iac/kubernetes/compare-object.ts';
import { hasPath, leftPaths, withLeftFields } from '../../../../shared/iac/kubernetes/fields/controller-fields.ts';
import { type ClaimRequest, stayingFields } from '../../../../shared/iac/kubernetes/fields/field-claim.ts';
import { isApplyOf } from '../../../../shared/iac/kubernetes/fields/managers.ts';
import { managersOf } from '../../../../shared/iac/kubernetes/managed-fields.ts';
import { addressOf, type KubeObject, refOf } from '../../../../shared/iac/kubernetes/object.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { formatAttributePath } from '../../../../shared/json/attribute-path.ts';
import type { StackChange, StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { PlannedClaim } from './claim-fields.ts';

type Objects = ReadonlyMap<string, KubeObject>;
type Declared = Readonly<Record<'desired' | 'previous', Objects>>;

const warn = (job: StackContext, message: string): void =>
  job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });

/** Applies the line's `controller_fields` to both declarations, so that those fields are neither changes nor drift. */
export function withoutControllerFields(
  job: StackContext,
  declared: Declared,
  objects: Objects,
  manager: string,
): Declared {
  const setting = job.work.cluster?.controllerFields;
  if (!setting || job.work.destroys) return declared;
  for (const [key, paths] of Object.entries(setting))
    for (const path of paths) {
      const isUsed = (one: KubeObject): boolean =>
        leftPaths({ [key]: [path] }, one).some(
          (steps) => hasPath(one, steps) || hasPath(objects.get(addressOf(one)), steps),
        );
      if (![...declared.desired.values()].some(isUsed))
        warn(
          job,
          `\`controller_fields\` names ${path} of ${key}, which the line does not have. Write a key with dots as data["tls.crt"].`,
        );
    }
  const leaving = (version: Objects): Objects =>
    new Map(
      [...version].map(([address, desired]) => {
        const [live, previous = refOf(desired)] = [objects.get(address), declared.previous.get(address)];
        return [
          address,
          live ? withLeftFields({ desired, previous, live }, leftPaths(setting, desired), manager) : desired,
        ];
      }),
    );
  return { desired: leaving(declared.desired), previous: leaving(declared.previous) };
}

/** @param isNew whether the live object is adopted or handed over. */
export function claimRequests(
  job: StackContext,
  declared: Declared,
  objects: Objects,
  manager: string,
  isNew: (live: KubeObject) => boolean,
): ClaimRequest[] {
  return [...declared.desired].flatMap(([address, desired]) => {
    const live = objects.get(address);
    if (!live) return [];
    // So it is in a release that Helm 3 or Flux installed, and after a hand-over by hand.
    const isUnapplied = !isNamespace(live) && !managersOf(live).some((entry) => isApplyOf(entry, manager));
    const takeover = isNew(live) || isUnapplied ? 'whole' : 'none';
    return [
      {
        desired,
        previous: declared.previous.get(address),
        manager,
        takeover,
        left: leftPaths(job.work.cluster?.controllerFields, desired),
      },
    ];
  });
}

export function warnOfStayingFields(
  job: StackContext,
  object: Comparison,
  manager: string,
  claim: PlannedClaim | undefined,
): void {
  const { address } = object;
  for (const [other, paths] of stayingFields(object, manager))
    warn(
      job,
      `${address} keeps ${listed(paths, 'and', 5)}, which the line no longer declares, because ${other} has set it too. Remove it with \`kubectl edit\`.`,
    );
  if (
    object.live &&
    object.actions.includes('import') &&
    !isNamespace(object.live) &&
    managersOf(object.live).length === 0
  )
    warn(job, `${address} does not record who set its fields, so it keeps any that the line does not declare.`);
  if (claim?.request.takeover === 'metadata')
    warn(
      job,
      `${address} keeps the fields that only ${listed(claim.from)} has set, because the cluster does not let one of them go.`,
    );
}

interface Takeovers {
  readonly objects: readonly Comparison[];
  /** The former owners, by address. */
  readonly handed: ReadonlyMap<string, string>;
  readonly claims: ReadonlyMap<string, PlannedClaim>;
}

const isOwnerMark = (path: string): boolean =>
  /^metadata\.\w+\["(?:meta\.helm\.sh\/|lockkeeper\.dev\/|app\.kubernetes\.io\/managed-by)/.test(path);

export function describeTaken(
  { log }: StackContext,
  changes: readonly StackChange[],
  { objects, handed, claims }: Takeovers,
): Pick<StackPlan, 'taken'> {
  const taken = changes.flatMap(({ address, paths }) => {
    const { from: managers = [], request } = claims.get(address) ?? {};
    const tools = managers.filter((one) => one !== request?.manager && request?.takeover !== 'none');
    const from = handed.get(address) ?? (tools.length > 0 ? listed(tools, 'and', 3) : undefined);
    if (from === undefined) return [];
    const { changed = [] } = objects.find((one) => one.address === address) ?? {};
    const gone = new Set(
      changed.filter(({ after }) => after === undefined).map(({ segments }) => formatAttributePath(segments)),
    );
    const removed = paths.filter((path) => gone.has(path) && !isOwnerMark(path));
    return [{ address: log.mask(address), from: log.mask(from), removed }];
  });
  return taken.length > 0 ? { taken } : {};
}
