/** A host starts a build on each push, which can be before Lockkeeper's write. These warn when that build can get a value that is not its own. */
import type { Problem } from '../../errors/error.ts';
import type { ReleaseContext } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import { outputsOf, type Value } from '../../model/op/value.ts';
import { slugOf } from '../../plan/scope.ts';

/** The value that a preview's build gets until its branch has its own. */
export interface Fallback {
  /** Undefined if the host hides it. */
  readonly text: string | undefined;
  readonly isProduction: boolean;
}

interface Variable {
  readonly key: string;
  readonly label: string;
  readonly value: Value;
}

/** Variables are substituted before an op sees a value, so a literal counts if it names the preview. */
function isPerPreview(value: Value, { scope, branch, pullRequest }: ReleaseContext): boolean {
  if (outputsOf(value).length > 0) return true;
  const text = value.kind === 'known' && !value.sensitive ? String(value.value) : '';
  const hasNumber = pullRequest !== undefined && new RegExp(`[a-z][-_/]?${pullRequest}(?!\\d)`, 'i').test(text);
  return hasNumber || text.includes(slugOf(scope)) || text.includes(branch);
}

const isSecret = (value: Value): boolean => value.kind === 'unresolved' || (value.kind !== 'keep' && value.sensitive);

/**
 * For the run that gives a branch its own value. An ordinary setting that overrides a default gets no warning, and a secret gets one only if
 * production's would be used.
 */
export function fallbackWarnings(
  { key, label, value }: Variable,
  exists: boolean,
  fallback: Fallback | undefined,
  call: OpCall,
): Problem[] {
  if (!fallback || value.kind === 'keep' || (exists && !call.lastWrites?.get(key)?.createdByThisRun)) return [];
  if (value.kind === 'known' && String(value.value) === fallback.text) return [];
  if (!isPerPreview(value, call.context) && !(fallback.isProduction && isSecret(value))) return [];
  const whose = fallback.isProduction ? 'production’s value, which all previews share' : 'a value for all previews';
  const message = `${label} overrides ${whose}. A build that starts before the write, or after a failed run, uses that value instead.`;
  const hint = `Remove the value for all previews at the provider${fallback.isProduction ? ', and keep it for production only' : ''}.`;
  return [{ code: 'VALUE_SHARED', message, hint }];
}

/** For a value that replaces one which all previews share, at a host that Lockkeeper does not rebuild. */
export function replacedValueWarnings({ label, value }: Variable, context: ReleaseContext): Problem[] {
  if (!isPerPreview(value, context) && !isSecret(value)) return [];
  const message = `${label} had another value, which all previews share. A build that started before the write keeps that value.`;
  return [{ code: 'VALUE_SHARED', message, hint: 'Retry the deployment at the provider, or push again.' }];
}
