import type { Stored } from '../../json/codec.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { IdlePhase, WorkingPhase } from '../phase/phase.ts';
import type { RunStatus } from './report.ts';
import type { Run, RunParts, RunWithRequest } from './run.ts';
import { encodeRun, type RunField, type RunFields, runParts } from './run-codec.ts';

/** Rejects a part's field at the top level, also in a variable, where TypeScript would allow an unknown key. */
type NoLooseFields = {
  readonly [Name in Exclude<{ [Part in keyof RunParts]: keyof RunParts[Part] }[keyof RunParts], 'request'>]?: never;
};

/** Fields to set. Each part is merged with the run's. `status` and `since` are the keys of the sweep's index. */
export type RunUpdate = Omit<RunFields, 'id' | 'version' | 'phase' | 'outcome' | 'attributes'> &
  NoLooseFields & { readonly status?: string; readonly since?: string; readonly format?: number };

/** An update that may enter another phase, if the run then has what that phase guarantees. */
export type RunChange<R extends Run = Run> = RunUpdate &
  (
    | { readonly phase?: WorkingPhase; readonly outcome?: never }
    | { readonly phase: IdlePhase; readonly outcome: RunStatus }
    | ([R] extends [RunWithRequest] ? { readonly phase: 'awaiting' | 'guarding'; readonly outcome?: never } : never)
  );

export type Removable = Exclude<RunField, 'approval.request' | `request.${string}`> | 'outcome' | 'since';

/** A change may alter the phase, but never removes the approval request. */
export type Changed<R extends Run> = [R] extends [RunWithRequest] ? RunWithRequest : Run;

export const encodeChange = ({ status, since, format, ...fields }: RunFields & RunUpdate): Stored =>
  encodeRun({ ...fields, attributes: definedFields({ status, since, format }) });

/** The run as it would be read after the change. Stores nothing. */
export function changedRun<R extends Run>(
  run: R,
  change: RunChange<NoInfer<R>>,
  remove: readonly Removable[] = [],
): Changed<R> {
  const { status, since, format, ...fields } = change;
  const next: Stored = {
    ...run,
    ...fields,
    attributes: { ...run.attributes, ...definedFields({ status, since, format }) },
  };
  for (const part of runParts) if (change[part]) next[part] = { ...run[part], ...change[part] };
  for (const path of remove) {
    const [part = '', name] = (path === 'since' ? 'attributes.since' : path).split('.');
    if (name === undefined) delete next[part];
    else next[part] = without(next[part] as Stored, name);
  }
  return next as unknown as Changed<R>;
}

function without(part: Stored, name: string): Stored {
  const { [name]: _removed, ...rest } = part;
  return rest;
}
