import { sha256 } from '../../json/sha256.ts';

/** What a checkbox requests: apply a row's pending changes, repair the drift of one row or of all in a plan and environment, or rescan the repository. */
export type CheckboxKind = 'apply' | 'repair' | 'repair-all' | 'rescan';

/** The hidden data next to a checkbox. A request covers exactly these changes and starts nothing if they are out of date. */
export interface CheckboxMarker {
  readonly box: CheckboxKind;
  /** Empty for `rescan`, which covers the whole repository. */
  readonly plan: string;
  readonly environment: string;
  /** The line id, for a stack's row. */
  readonly line?: string;
  /** The run that computed the digest, with a suffix if the row warns about these changes. */
  readonly run: string;
  /** SHA-256 (hex) of the effects that the checkbox approves. For `repair-all`, of its rows' digests. */
  readonly digest: string;
  /** Sequence number. It increases after each finished request, so a cleared checkbox has a new identity. */
  readonly no: number;
}

/** The request's sort key after `TICK#`. `again` (login and time) distinguishes further requests from the same checkbox. */
export const checkboxId = ({
  box,
  plan,
  environment,
  line,
  digest,
  run,
  no,
  again,
}: CheckboxMarker & { readonly again?: string }): string =>
  [
    box,
    plan,
    environment,
    digest,
    run,
    String(no),
    ...(line === undefined ? [] : [`line=${line}`]),
    ...(again === undefined ? [] : [again]),
  ]
    .map(encodeURIComponent)
    .join('#');

/** Placeholder run id for a checkbox that belongs to no single row. */
export const rescanRun = 'all';

/** A rescan approves nothing, so its digest is constant per repository. */
export const rescanDigest = (repository: string): string => sha256(JSON.stringify(['rescan', repository, rescanRun]));

/** Identifies a checkbox regardless of its sequence number. */
export const checkboxKey = ({ box, plan, environment, line, run, digest }: Omit<CheckboxMarker, 'no'>): string =>
  JSON.stringify([box, plan, environment, run, digest, ...(line === undefined ? [] : [line])]);
