import { anyGraph } from '../../../shared/drift/format/placement.ts';
import type { ReaderContext } from '../../../shared/drift/readers/parsing/reading.ts';
import { parseShowPattern } from '../../../shared/drift/readers/parsing/show.ts';
import type { StackContext } from './driver.ts';

/** The job does not know the line's name, so records use the stack's folder as their member. The worker replaces it. */
export function readerContext({
  work,
  began,
}: StackContext): ReaderContext & { readonly key: NonNullable<ReaderContext['key']> } {
  const { id, key } = work.fingerprintKey;
  const member = work.root.stack === undefined ? work.root.path : `${work.root.path}#${work.root.stack}`;
  return {
    member,
    observedAt: began,
    show: work.show.flatMap((text) => parseShowPattern(text) ?? []),
    key: { id, key: Buffer.from(key, 'base64') },
    graph: anyGraph,
  };
}
