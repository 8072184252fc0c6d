/** Reads the copy of the state in a plan file, which saves tool processes. Where there is no readable copy, callers ask the tool. */

import { readFileSync } from 'node:fs';
import { orUndefined } from '../../../../shared/errors/error.ts';
import {
  isSameRecord,
  lastingPart,
  parseStateFile,
  type StateFile,
} from '../../../../shared/iac/terraform/state/state-file.ts';
import { stateOnlyChanges } from '../../../../shared/iac/terraform/state/state-only.ts';
import type { StackChange } from '../../../../shared/model/iac/tool-work.ts';
import { fingerprint } from '../../../../shared/secrets/fingerprint.ts';
import { fileInZip } from '../../install/zip.ts';
import { readerContext, type StackContext } from '../../stack/driver.ts';

const maxStateBytes = 128 * 1024 * 1024;

/**
 * A plain plan file is a zip that holds the refreshed state, and as `tfstate-prev` the one before the refresh.
 * Undefined for other formats, such as OpenTofu's encrypted plans.
 */
export function plannedState(planFile: string, copy: 'tfstate' | 'tfstate-prev' = 'tfstate'): string | undefined {
  return orUndefined(() => fileInZip(readFileSync(planFile), copy, maxStateBytes).toString('utf8'));
}

/**
 * Even a plan without changes can have something to save: refreshed values, a new dependency, a renamed provider alias or an upgraded schema.
 * @param pulled the state as it was pulled before the plan.
 * @returns that state if the plan has nothing of this kind.
 */
export function stateLeftAsIs(planFile: string, pulled: string | undefined): StateFile | undefined {
  const saved = parseStateFile(pulled);
  const planned = saved && parseStateFile(plannedState(planFile));
  return planned && isSameRecord(saved, planned) ? saved : undefined;
}

/** Empty for a plan file without a readable copy of the state. */
export function stateOnlyIn(
  planFile: string,
  pulled: string | undefined,
  listed: readonly StackChange[],
): StackChange[] {
  const saved = parseStateFile(pulled);
  const planned = saved && parseStateFile(plannedState(planFile));
  return planned ? stateOnlyChanges(saved, planned, listed) : [];
}

/** See `StateFacts.content`. Undefined for a state that cannot be parsed. */
export function contentOf(job: StackContext, text: string | undefined): string | undefined {
  const state = parseStateFile(text);
  return state && fingerprint(readerContext(job).key, JSON.stringify(lastingPart(state))).mac;
}
