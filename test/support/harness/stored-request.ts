import type { RunIntent, RunOptions } from '../../../shared/model/run/purpose/purpose.ts';
import { decodeOptions, type PurposeFlags } from '../../../shared/model/run/purpose/purpose-codec.ts';
import type { NewRun } from '../../../shared/store/runs/create-run.ts';

export type StoredOptions = RunOptions & PurposeFlags;

/** A new run as released versions describe it, by an intent and flags. A `purpose` replaces both. */
export type RunInput = Omit<NewRun, 'purpose' | 'options'> &
  Partial<Pick<NewRun, 'purpose'>> & { readonly intent: RunIntent; readonly options: StoredOptions };

export const newRunOf = ({ intent, options, purpose, ...run }: RunInput): NewRun => ({
  ...run,
  ...decodeOptions(intent, options),
  ...(purpose && { purpose }),
});
