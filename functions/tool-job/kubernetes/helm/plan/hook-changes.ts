/** Compares a chart's hooks with the last release's, for approvers, rules and holds. A plan does not list hooks as changes, because this release may not run them. */

import { attributeDigests, maxAttributeDigests } from '../../../../../shared/iac/diff/attribute-digests.ts';
import { attributeDiffs, type ResourceValues } from '../../../../../shared/iac/diff/attributes.ts';
import { attributeRows } from '../../../../../shared/iac/diff/full-diff.ts';
import { replacedSecrets } from '../../../../../shared/iac/diff/replaced-secrets.ts';
import { contentOf } from '../../../../../shared/iac/kubernetes/compare-object.ts';
import { addressOf, type KubeObject } from '../../../../../shared/iac/kubernetes/object.ts';
import { sensitiveMarks, throughBase64, withEncodedData } from '../../../../../shared/iac/kubernetes/secret-data.ts';
import { formatAttributePath } from '../../../../../shared/json/attribute-path.ts';
import type { Hook, HookChange } from '../../../../../shared/model/iac/cluster-work.ts';
import type { AttributeDigests, StackPlan } from '../../../../../shared/model/iac/tool-work.ts';
import { createToolLog } from '../../../diagnostics/tool-log.ts';
import { readerContext, type StackContext } from '../../../stack/driver.ts';
import { hooksOf, isTestOnly } from '../release/rendering.ts';
import type { Compared } from './compare.ts';

/** A hook's changed paths are stored in the line's table item, whose size is limited. */
const maxPaths = 20;
const maxNamedPaths = 5;

interface ChangedHook extends HookChange {
  readonly type: string;
  /** Absent if it has left the chart. */
  readonly hook?: KubeObject;
  readonly values: ResourceValues;
}

/** Covers every event, because a hook that is new in an install would count as unchanged when an upgrade first runs it. */
export function describeHooks(
  job: StackContext,
  compared: Compared,
): Pick<StackPlan, 'hooks' | 'hookChanges' | 'attributes' | 'diff'> {
  const { contents, releasedHooks, plan } = compared;
  const earlier = Map.groupBy(
    releasedHooks.filter((hook) => !isTestOnly(hook)),
    addressOf,
  );
  const next = contents.hooks.filter((hook) => !isTestOnly(hook));
  const staying = Map.groupBy(next, addressOf);
  const changed = [
    ...next
      .map((hook) => compareHook(hook, earlier.get(addressOf(hook)) ?? []))
      .filter(({ action, paths }) => action === 'create' || paths.length > 0),
    ...[...earlier].flatMap(([address, hooks]) => hooks.slice(staying.get(address)?.length ?? 0).map(removedHook)),
  ];
  if (changed.length === 0) return {};
  // The job's log also masks the plain words in Secrets, which would hide a name from a rule.
  const { mask: maskInputs } = createToolLog(job.work);
  const hookChanges = changed.map(({ address, action, paths }) => ({
    address: maskInputs(address),
    action,
    paths: paths.length > maxPaths ? [] : paths.map((path) => job.log.mask(path)),
  }));
  return {
    hookChanges,
    ...(job.work.diff && { diff: diffOf(job, changed) }),
    hooks: listHooks(job, compared, changed),
    ...(plan.attributes && { attributes: withDigests(job, plan.attributes, changed) }),
  };
}

const stateOf = ({ hook, action }: ChangedHook) => (!hook ? 'removed' : action === 'create' ? 'new' : 'changed');

/** The changed hooks come first, because a long note is cut off. */
function listHooks({ log }: StackContext, { contents, operation }: Compared, changed: readonly ChangedHook[]): Hook[] {
  const differing = changed.map((change) => {
    const paths =
      change.paths.length > maxNamedPaths ? `${change.paths.length} fields` : change.paths.map(log.mask).join(', ');
    const events = hooksOf(change.hook ? [change.hook] : [], operation).flatMap((hook) => hook.events);
    return { address: change.address, events, change: `${stateOf(change)}${paths && `: ${paths}`}` };
  });
  const same = contents.hooks.filter((object) => !changed.some(({ hook }) => hook === object));
  return [...differing, ...hooksOf(same, operation)];
}

/** A removed hook has no rows: nothing of it is written, and it may hold a secret that has been replaced since. */
function diffOf({ log }: StackContext, changed: readonly ChangedHook[]): string {
  const all = changed.map(({ values }) => values);
  log.addSecret(replacedSecrets(all, throughBase64(log.mask)));
  const entries = changed.map((change) => {
    const { address, action, hook, values } = change;
    const symbol = { new: '+', changed: '~', removed: '-' }[stateOf(change)];
    const rows = attributeRows({ actions: [action], paths: [] }, hook && values, throughBase64(log.maskValue));
    return [`  ${symbol} ${log.mask(address)} is a ${stateOf(change)} hook`, ...rows].join('\n');
  });
  return entries.join('\n\n');
}

/** @param namesakes several hooks can share a name, each for other events. The most similar one counts. */
function compareHook(hook: KubeObject, namesakes: readonly KubeObject[]): ChangedHook {
  const against = (before: KubeObject | undefined): ChangedHook => {
    const sensitive = [before, hook].map((object) => sensitiveMarks(object && withEncodedData(object)));
    const values = { before: before && contentOf(before), after: contentOf(hook), unknown: undefined, sensitive };
    const diffs = before ? attributeDiffs(values).filter(({ changed }) => changed) : [];
    const paths = diffs.map(({ segments }) => formatAttributePath(segments));
    return { address: addressOf(hook), type: hook.kind, hook, action: before ? 'update' : 'create', paths, values };
  };
  return namesakes.map(against).sort((a, b) => a.paths.length - b.paths.length)[0] ?? against(undefined);
}

/**
 * A removed hook counts as an update, because Helm does not delete its object.
 * Otherwise a hook with the revision number in its name would show as a deletion in every release.
 */
const removedHook = (hook: KubeObject): ChangedHook => ({
  ...{ address: addressOf(hook), type: hook.kind, action: 'update', paths: [] },
  values: { before: contentOf(hook), after: {}, unknown: undefined, sensitive: [] },
});

function withDigests(job: StackContext, own: AttributeDigests, hooks: readonly ChangedHook[]): AttributeDigests {
  const all = hooks.map(({ address, type, action, values }) =>
    attributeDigests(
      [{ address, type, actions: [action], paths: [] }],
      new Map([[address, values]]),
      readerContext(job).key,
    ),
  );
  const merged = (kind: keyof AttributeDigests): string[] =>
    [own, ...all].flatMap((digests) => digests[kind]).slice(0, maxAttributeDigests);
  return { changed: merged('changed'), uncertain: merged('uncertain'), displaced: merged('displaced') };
}
