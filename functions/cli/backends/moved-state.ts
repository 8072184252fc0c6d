import type { Problem } from '../../../shared/errors/error.ts';
import type { Table } from '../../../shared/ports/table.ts';
import { readMoveMark, stateMoved } from '../../../shared/store/moves/move-mark.ts';
import type { Store } from '../../queries/reader.ts';
import type { Context, Reporter } from '../model/context.ts';

/** The console reads again every few seconds. */
const informed = new WeakSet<Reporter>();

/** For a command that starts no run, and so would not be refused. */
export async function movedWarnings(table: Table, repository: string): Promise<Problem[]> {
  const mark = await readMoveMark(table, repository);
  return mark ? [stateMoved(mark).problem] : [];
}

/** State that has moved can still be read. Says once that it is outdated. */
export async function noteIfMoved({ table }: Store, repository: string, { reporter }: Context): Promise<void> {
  const mark = informed.has(reporter) ? undefined : await readMoveMark(table, repository);
  if (!mark) return;
  informed.add(reporter);
  reporter.note(`${stateMoved(mark).message} What you see here may be outdated.`);
}
