import { anyReader, type Reader } from '../../shared/advice/reader.ts';
import { say } from '../../shared/advice/sentences.ts';
import { type CodeEntry, codes } from '../../shared/errors/codes.ts';
import { code, generatedFrom, page, table } from './markdown.ts';
import { runStatuses } from './statuses.ts';

type Consequence = CodeEntry['consequence'];

/** Sections in page order, by the effect of the error. */
const groups: Readonly<Record<Consequence, { readonly title: string; readonly about: string }>> = {
  refused: {
    title: 'Rejected before the run',
    about: 'Nothing was changed. Fix the problem and run the command again.',
  },
  'line-failed': {
    title: 'Line failures',
    about:
      'No new lines start, running lines finish, and resources created by the run are rolled back. A destroy continues with independent lines. `EXTERNAL_FAILED` skips the waiting lines and rolls nothing back.',
  },
  'run-failed': {
    title: 'Run failures',
    about: 'Unfinished work is recorded in the ledger. The next run in the scope completes or undoes it.',
  },
  again: { title: 'Automatic retries', about: 'The job is delayed and retried.' },
  fenced: { title: 'Lease conflicts', about: 'Another run holds the scope. No manual unlock is needed.' },
  note: { title: 'Warnings', about: 'The command exits with 0.' },
};

const exits = `
| Exit | Meaning |
|---|---|
| 0 | success; lines may still be waiting for an external event |
| 1 | a line or the run failed |
| 2 | rejected before the run, or waiting for a manual step |
| 3 | another run holds or took over the lease |
| 130 | interrupted with Ctrl-C; the run is not canceled |

An error's own exit code applies only if no line has started. After that, a failed run exits with 1, or 3 if it lost its lease.`;

/** Generates `docs/reference/errors.md`. */
export function errorsPage(): string {
  return page(
    generatedFrom('`shared/errors/codes.ts`'),
    '# Errors and exit codes',
    'Error codes appear in the terminal, pull request comments, checks and receipts, and as `error.code` with `--json`. The hint printed with an error may be more specific than the one here.',
    exits,
    runStatuses(),
    ...Object.entries(groups).map(
      ([consequence, { title, about }]) => `## ${title}\n\n${about}\n\n${codeTable(consequence as Consequence)}`,
    ),
  );
}

function codeTable(consequence: Consequence): string {
  const entries: [string, CodeEntry][] = Object.entries(codes).filter(([, entry]) => entry.consequence === consequence);
  return table(
    ['Code', 'Exit', 'When', 'What to do'],
    entries.map(([name, { exit, when, advice }]) => [code(name), String(exit), when, say(reader, ...advice)]),
  );
}

/** A run's id would otherwise be missing, and a retry be worded as a repetition. */
const reader: Reader = { ...anyReader, run: '<run>' };
