/** A purpose is stored as an intent and flags among the run's `options`. Only this file knows those flags. */

import type { Selection } from '../../../events/selection.ts';
import { codec, type Stored } from '../../json/codec.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { RequestedChanges } from '../dashboard/requested-changes.ts';
import type { ScanOptions } from '../scan/scan-options.ts';
import type { MoveTarget, Purpose, PurposeOf } from './purpose.ts';

interface PurposeFlags {
  readonly selection?: Selection;
  readonly replyTo?: number;
  readonly ticked?: Stored;
  readonly previewCheck?: true;
  readonly verify?: string;
  readonly afterMerge?: true;
  readonly fromBranch?: string;
  readonly exec?: PurposeOf<'exec'>['request'];
  readonly scan?: ScanOptions;
  readonly cleanUp?: true;
  readonly retires?: true;
  readonly confirmed?: true;
  readonly only?: string;
  readonly undo?: string;
  readonly restore?: true;
  readonly forget?: true;
  readonly orphans?: true;
  readonly moveTo?: MoveTarget;
}

const requestCodec = codec<RequestedChanges>({ requestKey: 'tick' });

/** Does not validate. An intent of a newer version is read as a plan: only listings see such a run, and none acts on it. */
export function decodePurpose(intent: unknown, flags: PurposeFlags): Purpose {
  if (intent === 'follow' || flags.ticked) return decodeFollow(flags);
  if (intent === 'apply') return decodeApply(flags);
  if (intent === 'destroy') return { name: flags.retires ? 'retire' : flags.cleanUp ? 'repeat-destroy' : 'destroy' };
  if (intent === 'prune') return decodePrune(flags);
  if (intent === 'recover') return { name: flags.confirmed ? 'recover' : 'preview-recovery' };
  if (intent === 'drift' && flags.scan) return { name: 'scan', scan: flags.scan };
  return decodePlan(flags);
}

function decodeFollow({ selection, replyTo, verify, ticked, cleanUp, previewCheck }: PurposeFlags): Purpose {
  if (selection && verify !== undefined) return { name: 'verification', run: verify, selection };
  if (selection) return { name: 'partial-release', selection, ...definedFields({ replyTo }) };
  if (!ticked) return { name: cleanUp ? 'clean-up' : previewCheck ? 'preview-check' : 'release' };
  const request = requestCodec.decode(ticked);
  return { name: request.box === 'repair' ? 'dashboard-repair' : 'dashboard-apply', request };
}

const decodeApply = ({ selection, replyTo }: PurposeFlags): Purpose =>
  selection ? { name: 'partial-apply', selection, ...definedFields({ replyTo }) } : { name: 'apply' };

function decodePlan({ exec, afterMerge, fromBranch, selection, replyTo }: PurposeFlags): Purpose {
  if (exec) return { name: 'exec', request: exec };
  const selected = definedFields({ selection, replyTo });
  if (fromBranch === undefined) return afterMerge ? { name: 'merge-preview' } : { name: 'plan', ...selected };
  return { name: afterMerge ? 'branch-plan' : 'local-branch-plan', branch: fromBranch, ...selected };
}

function decodePrune({ confirmed, only, retires, forget, orphans, moveTo, undo, restore }: PurposeFlags): Purpose {
  const ofLine = definedFields({ line: only });
  if (!confirmed) return { name: 'list-orphans', ...ofLine };
  if (forget) return retires ? { name: 'retire-forget' } : { name: 'forget', ...ofLine, ...definedFields({ orphans }) };
  if (moveTo) return { name: 'move', to: moveTo, ...ofLine };
  return undo === undefined ? { name: 'prune', ...ofLine } : { name: 'undo', run: undo, ...definedFields({ restore }) };
}
