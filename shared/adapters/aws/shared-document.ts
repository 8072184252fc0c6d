/** Edits a document that AWS replaces whole and cannot write conditionally. The caller holds the parent lock. */
import { codedError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { awsCodeOf } from '../sigv4/responses.ts';

export interface DocumentEdit<Document> {
  readonly label: string;
  read(): Promise<Document>;
  isDone(document: Document): boolean;
  /** Writes `document` with the edit. Must not be retried, because the document may have changed by then. */
  write(document: Document): Promise<unknown>;
}

const maxWrites = 3;
/** The pause between the reads that follow a write. */
const pausesMs = [250, 500, 1000, 2000, 2000];

/**
 * Returns once AWS shows the edit, so that the lock's next holder does not start from an older copy. Repeats an edit
 * that something outside Lockkeeper overwrote.
 * @param first the document, if the caller has just read it.
 * @throws LockkeeperError PROVIDER_CONFLICT if the edit does not last.
 */
export async function editDocument<Document>(
  edit: DocumentEdit<Document>,
  call: OpCall,
  first?: Document,
): Promise<void> {
  let document = first ?? (await edit.read());
  for (let writes = 0; !edit.isDone(document); writes++) {
    if (writes === maxWrites)
      throw codedError(
        'PROVIDER_CONFLICT',
        `AWS does not show the change to ${edit.label} after ${maxWrites} writes.`,
        { verb: 'retry', first: 'check whether another tool manages the same list' },
      );
    document = (await tryWrite(edit, document)) ? await readBack(edit, call) : await edit.read();
  }
}

/** False if AWS refused the write because another was in progress. */
async function tryWrite<Document>(edit: DocumentEdit<Document>, document: Document): Promise<boolean> {
  try {
    await edit.write(document);
    return true;
  } catch (thrown) {
    if (['ConcurrentModificationException', 'OperationAborted'].includes(awsCodeOf(thrown))) return false;
    throw thrown;
  }
}

/** Reads are eventually consistent, so two in a row must show the edit. */
async function readBack<Document>(edit: DocumentEdit<Document>, call: OpCall): Promise<Document> {
  let document = await edit.read();
  for (const ms of pausesMs) {
    const wasDone = edit.isDone(document);
    await call.pause?.(ms);
    document = await edit.read();
    if (wasDone && edit.isDone(document)) break;
  }
  return document;
}
