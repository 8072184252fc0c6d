import type { Advice } from '../../../errors/advice.ts';
import { type Mode, modeOf } from '../mode.ts';
import type { Run } from '../run.ts';

/** Where this way to run reads provider credentials and `env://` secrets. Empty without any variable. */
export function whereToSet(
  ports: { readonly mode: Mode },
  { environment }: Pick<Run, 'environment'>,
  variables: readonly string[],
): Advice {
  const { readsCheckout, runsInJobs } = modeOf(ports);
  if (variables.length === 0) return [];
  if (!readsCheckout)
    return variables.map((name) => ({ verb: 'set-secret', name: `${environment}/${name}`, to: `store ${name}` }));
  const names = variables.join(', ');
  const inShell = `export ${names} in your shell`;
  return runsInJobs
    ? [
        `Store ${names} in the CI secrets that the jobs of ${environment} get as variables. For a run on your machine, ${inShell}.`,
      ]
    : [`Before you run again, ${inShell}. In CI, pass each to the job as a variable.`];
}
