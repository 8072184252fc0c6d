import { together } from '../../../../shared/async/together.ts';
import { createMasking } from '../../../../shared/drift/format/masking.ts';
import { buildReading } from '../../../../shared/drift/readers/parsing/reading.ts';
import { replacedSecrets } from '../../../../shared/iac/diff/replaced-secrets.ts';
import {
  type Comparison,
  changeOf,
  compareObject,
  valuesOf,
} from '../../../../shared/iac/kubernetes/compare-object.ts';
import { withoutDelegatedFields } from '../../../../shared/iac/kubernetes/delegated-fields.ts';
import { contestedPart } from '../../../../shared/iac/kubernetes/fields/field-claim.ts';
import {
  addressOf,
  byAddress,
  type KubeObject,
  mapAt,
  type ObjectRef,
  withoutKeys,
} from '../../../../shared/iac/kubernetes/object.ts';
import { findingOf, runtimeFindings } from '../../../../shared/iac/kubernetes/object-drift.ts';
import { endOfExpired } from '../../../../shared/iac/kubernetes/rollout/expired-job.ts';
import { expires } from '../../../../shared/iac/kubernetes/rollout/readiness.ts';
import {
  publicNames,
  secretFiles,
  secretValues,
  throughBase64,
} from '../../../../shared/iac/kubernetes/secret-data.ts';
import { isTerminating, namespacesAround, terminatingObjects } from '../../../../shared/iac/kubernetes/terminating.ts';
import { withWorkloadValues } from '../../../../shared/iac/kubernetes/workload-values.ts';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { type JsonMap, jsonEquals } from '../../../../shared/json/json-value.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { compareTexts } from '../../../../shared/text/compare.ts';
import { createToolLog } from '../../diagnostics/tool-log.ts';
import { describeValues } from '../../stack/describe-values.ts';
import { readerContext, type StackContext } from '../../stack/driver.ts';
import { maskDrift } from '../../stack/mask-drift.ts';
import { type PlannedClaim, planClaims } from './claim-fields.ts';
import type { Kubectl } from './client.ts';
import { type LiveObjects, listObjects, readObjects } from './read-objects.ts';
import { claimRequests, describeTaken, warnOfStayingFields, withoutControllerFields } from './shared-fields.ts';
import { readSurroundings } from './surroundings.ts';
import { type TakenContent, takenContent } from './taken-content.ts';
import { rejectAmbiguousObjects, validateObjects } from './validate-objects.ts';

/** All objects are located, and carry the labels and annotations that the apply adds. */
interface ObjectsToPlan {
  /** Empty for a destroy. */
  readonly desired: readonly KubeObject[];
  /** What the last successful apply declared. Drift is measured against it, and what is not desired is deleted. */
  readonly previous: readonly KubeObject[];
  /** Other objects that are ours if they exist, such as those of an interrupted apply. */
  readonly attempted?: readonly ObjectRef[];
  /** What each apply since then declared. It may have deleted the rest of `previous`, so their absence is not drift. */
  readonly since?: readonly (readonly ObjectRef[])[];
  /** The former owner of each object that is handed over, by address. */
  readonly handed?: ReadonlyMap<string, string>;
  /** What was applied besides `previous`, as by other lines. Asked only about a Job that may have expired. */
  readonly released?: () => Promise<readonly KubeObject[]>;
  /** The field manager of the apply. */
  readonly manager: string;
  /** Someone else has written under that name since, as a manual `helm upgrade` does. */
  readonly sharesManager?: boolean;
  /**
   * Whether an existing object is ours. If not, it is imported or left alone.
   * @param isRecorded it is in `previous` or `attempted`, which is the default answer.
   */
  readonly isOwn?: (live: KubeObject, isRecorded: boolean) => boolean;
}

export interface PlannedObjects {
  /** Spread this into the driver's plan. */
  readonly plan: Pick<StackPlan, 'changes' | 'drift' | 'diff' | 'attributes' | 'unvalidated' | 'notRun' | 'taken'>;
  /** Every object, sorted by address, unmasked. */
  readonly objects: readonly Comparison[];
  /** Declared objects and their namespaces that are being deleted. An apply must wait until they are gone. */
  readonly terminating: readonly KubeObject[];
  /** Declared Jobs that have run and expired. They are not in `objects`, and must not be applied. */
  readonly finished: readonly KubeObject[];
  readonly takenContent: TakenContent;
  /** For `makeClaims`. */
  readonly claims: ReadonlyMap<string, PlannedClaim>;
}

/** Plans an apply of the objects without writing anything. @throws ToolFailed `plan-failed` naming rejected objects. */
export async function planObjects(job: StackContext, kubectl: Kubectl, input: ObjectsToPlan): Promise<PlannedObjects> {
  const {
    manager,
    sharesManager = false,
    attempted = [],
    handed = new Map<string, string>(),
    isOwn = (_, isRecorded) => isRecorded,
  } = input;
  kubectl.hideSecrets([...input.desired, ...input.previous]);
  rejectAmbiguousObjects(input.desired);
  const recorded = byAddress<ObjectRef>([...attempted, ...input.previous]);
  const refs = byAddress<ObjectRef>([...recorded.values(), ...input.desired]);
  const [read, { dependents, autoscalers }] = await together([
    readObjects(kubectl, [...namespacesAround(input.desired), ...refs.values()]),
    readSurroundings(kubectl, input.previous.length + attempted.length + handed.size > 0 ? input.desired : []),
  ]);
  const since = (input.since ?? []).map((objects) => byAddress(objects));
  const constant = input.previous.filter((one) => since.every((declared) => declared.has(addressOf(one))));
  const finished = await finishedJobs(kubectl, input.desired, { own: constant, others: input.released }, read);
  for (const one of finished) refs.delete(addressOf(one));
  const wanted = input.desired.filter((one) => !finished.includes(one));
  const terminating = terminatingObjects(wanted, read.live);
  // A write would not save them, so ours are planned as if they were gone already.
  const lost = byAddress(
    terminating.filter((one) => refs.has(addressOf(one)) && isOwn(one, recorded.has(addressOf(one)))),
  );
  const found = { ...read, live: new Map([...read.live].filter(([address]) => !lost.has(address))) };
  const isPruned = (address: string): boolean =>
    !found.live.has(address) && !found.forbidden.has(address) && since.some((declared) => !declared.has(address));
  // What this line once declared says nothing about an object that another has had since.
  const isCurrent = (address: string): boolean => !isPruned(address) && !handed.has(address);
  const contested = wanted.flatMap((one) => {
    const live = found.live.get(addressOf(one));
    return live && handed.has(addressOf(one)) && !job.work.restores ? [contestedPart(one, live)] : [];
  });
  const isExpired = (one: KubeObject): boolean =>
    expires(one) && !found.live.has(addressOf(one)) && !found.forbidden.has(addressOf(one));
  const earlier = input.previous.filter((one) => isCurrent(addressOf(one)) && !isExpired(one));
  const expected = { desired: wanted, previous: [...earlier, ...contested] };
  const own = withoutDelegatedFields(expected, found.live, autoscalers);
  const { desired, previous } = withoutControllerFields(job, own, found.live, manager);
  const isNew = (live: KubeObject): boolean =>
    handed.has(addressOf(live)) || !isOwn(live, recorded.has(addressOf(live)));
  const requests = claimRequests(job, { desired, previous }, found.live, manager, isNew);
  const claims = await planClaims(kubectl, requests, found.live);
  const takenOver = requests.flatMap((one) =>
    one.takeover === 'none' ? [] : (found.live.get(addressOf(one.desired)) ?? []),
  );
  const checkable = [...desired.values()].filter((one) => !lost.has(addressOf(one)));
  const declarations = { desired: checkable, previous: [...previous.values()], manager };
  const { accepted, obstacles } = await validateObjects(job, kubectl, declarations, found, claims);
  const objects = [...refs]
    .sort(([one], [other]) => compareTexts(one, other))
    .map(([address, { kind }]) => {
      const [live, isRecorded] = [found.live.get(address), recorded.has(address)];
      const declared = { desired: desired.get(address), previous: previous.get(address) };
      const observed = { live, isUnreadable: found.forbidden.has(address), validated: accepted.get(address) };
      const facts = { address, kind, ...declared, ...observed, isOwn: live ? isOwn(live, isRecorded) : isRecorded };
      const claim = claims.get(address);
      return compareObject(
        { ...facts, sharesManager, claimed: claim?.affectsContent ? claim.result : undefined },
        manager,
      );
    });
  for (const object of objects) warnOfStayingFields(job, object, manager, claims.get(object.address));
  const described = describeObjects(job, objects, dependents);
  const reasons = new Set(described.changes.flatMap(({ address }) => obstacles.get(address) ?? []));
  if (described.changes.some(({ address }) => lost.has(address))) reasons.add('an object is still being deleted');
  const taken = describeTaken(job, described.changes, { objects, handed, claims });
  return {
    objects,
    terminating,
    finished,
    claims,
    takenContent: takenContent(takenOver),
    plan: { ...described, ...taken, ...(reasons.size > 0 && { unvalidated: [...reasons].join('; ') }) },
  };
}

interface Applied {
  /** What the line's last successful apply declared, and every apply since. */
  readonly own: readonly KubeObject[];
  readonly others: (() => Promise<readonly KubeObject[]>) | undefined;
}

/** The declared Jobs that have run and that their TTL has removed. Applying one would run it again. */
async function finishedJobs(
  kubectl: Kubectl,
  desired: readonly KubeObject[],
  { own, others }: Applied,
  { live, forbidden }: LiveObjects,
): Promise<KubeObject[]> {
  const absent = desired.filter((job) => {
    const address = addressOf(job);
    const isGone = !forbidden.has(address) && (!live.has(address) || isTerminating(live.get(address)));
    return expires(job) && isGone && valueAt(job, ['spec', 'suspend']) !== true;
  });
  const known = byAddress(own);
  const foreign = others && absent.some((job) => !known.has(addressOf(job))) ? await others() : [];
  const previous = byAddress([...foreign, ...own]);
  const gone = absent.filter((job) => jsonEquals(workOf(previous.get(addressOf(job))), workOf(job)));
  const finished: KubeObject[] = [];
  for (const [namespace, jobs] of Map.groupBy(gone, ({ metadata }) => metadata.namespace ?? '')) {
    // With `wait: false`, no run has seen the Job's end.
    const { objects: events } = await listObjects(kubectl, ['events'], namespace);
    finished.push(...jobs.filter((job) => !hasFailed(endOfExpired(job, events))));
  }
  return finished;
}

const workOf = (job: KubeObject | undefined): JsonMap => withoutKeys(mapAt(job, 'spec'), 'ttlSecondsAfterFinished');

const hasFailed = (end: ReturnType<typeof endOfExpired>): boolean => typeof end === 'object' && end.isFinal === true;

/** The masked changes, drift records and diff of compared objects. @param dependents see `Surroundings`. */
export function describeObjects(
  job: StackContext,
  objects: readonly Comparison[],
  dependents: readonly KubeObject[] = [],
): Pick<StackPlan, 'changes' | 'drift' | 'diff' | 'attributes'> {
  const { work, log } = job;
  const mask = throughBase64(log.maskValue);
  const context = readerContext(job);
  const changing = objects.filter(({ actions }) => actions.length > 0);
  const values = new Map(changing.map((object) => [object.address, valuesOf(object)]));
  const versions = objects.flatMap(({ live, previous, desired }) =>
    [live, previous, desired].flatMap((one) => one ?? []),
  );
  const [data, published] = [versions.flatMap(secretValues), versions.flatMap(publicNames)];
  log.addNames(published);
  // mutation-point: objects.mask-secret-data
  log.addSecret(data);
  log.addSecretFiles(versions.flatMap(secretFiles));
  log.addSecret(replacedSecrets(values.values(), throughBase64(log.mask)));
  // A Secret often holds plain words, such as a user name, which must not garble the names that contain them.
  const names = createMasking();
  names.mark(data);
  const inputs = createToolLog(work);
  inputs.addNames(published);
  const maskPath = (path: string): string => names.maskName(inputs.mask(path));
  const listed = { ...context, mask, maskPath };
  const changes = changing.map((object) =>
    changeOf(object, {
      ...listed,
      ...(work.cluster?.showsWorkloads && withWorkloadValues(listed, valuesOf(object), work.mask)),
    }),
  );
  const ours = objects.flatMap(({ live, isOwn }) => (live && isOwn ? [live] : []));
  const known = new Set(objects.map(({ address }) => address));
  const findings = [
    ...objects.flatMap((object) => findingOf(object, { ...context, maskPath }) ?? []),
    ...runtimeFindings(ours, dependents).filter(({ address }) => !known.has(address)),
  ];
  const masking = createMasking();
  masking.publish(published);
  masking.mark([work.mask, work.secretVariables.map((name) => work.variables[name])]);
  const source = { engine: 'kubernetes', read: 'live-read', evidence: { tool: work.tool }, masking } as const;
  const drift = maskDrift(buildReading(findings, source, context).records, mask);
  return { changes, drift, ...(work.diff && describeValues(job, changes, values, mask)) };
}
