import { createMasking } from '../../shared/drift/masking.ts';
import type { ToolWork } from '../../shared/stacks/tool-work.ts';

/** Collects a job's tool output, which is stored encrypted for authorized users to read. */
export interface Words {
  /** Appends one or more lines. Over the size limit, the middle is dropped, because errors come last. */
  say(text: string): void;
  /** Masks this value everywhere, including in text appended earlier. */
  hide(value: unknown): void;
  /** Returns the collected output with secrets masked. */
  told(): string;
  /** Masks the known secrets in any text. */
  mask(text: string): string;
}

const mostCharacters = 256 * 1024;

/** Creates a log that masks the job's secret variables and `work.mask`, which includes environment secrets. */
export function openWords(work: Pick<ToolWork, 'mask' | 'variables' | 'secretVariables'>): Words {
  const masking = createMasking();
  for (const text of work.mask) masking.mark(text);
  for (const name of work.secretVariables) masking.mark(work.variables[name]);
  const [head, tail]: [string[], string[]] = [[], []];
  let [headSize, tailSize, left] = [0, 0, 0];

  function say(text: string): void {
    const size = text.length + 1;
    if (tail.length === 0 && headSize + size <= mostCharacters / 2) {
      head.push(text);
      headSize += size;
      return;
    }
    tail.push(text.slice(-mostCharacters / 2));
    tailSize += Math.min(size, mostCharacters / 2);
    if (tailSize > mostCharacters) shorten();
  }

  /** Trims to half the limit, so that trimming is rare. */
  function shorten(): void {
    let count = 0;
    for (; tailSize > mostCharacters / 2; count += 1) tailSize -= (tail[count] ?? '').length + 1;
    tail.splice(0, count);
    left += count;
  }

  const told = (): string => masking.maskText([...head, ...(left === 0 ? [] : [`… ${left} more …`]), ...tail].join('\n'));

  return { say, hide: (value) => masking.mark(value), told, mask: (text) => masking.maskText(text) };
}
