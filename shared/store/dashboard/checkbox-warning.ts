/** A checkbox's marker identifies the migration warning beside it, so a request proves what its page showed. */
import { sha256 } from '../../json/sha256.ts';
import type { CheckboxMarker } from '../../model/dashboard/checkbox.ts';
import type { Drift, Pending, Row } from './row.ts';

const suffixFor = (warning: string): string => `.${sha256(warning).slice(0, 16)}`;

/** The `run` in the marker of the checkbox for `changes`. */
export const markerRun = ({ migrations }: Row, changes: Pending | Drift): string =>
  migrations && migrations.digest === changes.digest ? changes.run + suffixFor(migrations.text) : changes.run;

export const showedWarning = ({ run }: Pick<CheckboxMarker, 'run'>, warning: string): boolean =>
  run.endsWith(suffixFor(warning));
