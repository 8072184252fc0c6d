import { createMasking, type Marker, type Masking } from '../../../shared/drift/format/masking.ts';
import { type JobProgress, progressLimits } from '../../../shared/model/iac/job-progress.ts';
import type { ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { maskedTail } from '../../../shared/redact/masked-tail.ts';
import { createPieceFinder } from '../../../shared/redact/pieces.ts';
import { redactSpans } from '../../../shared/redact/redactor.ts';
import { createFileWords } from './file-words.ts';
import { createResourceCount, type ResourceCount } from './resource-count.ts';

/** Collects a job's tool output, which is stored encrypted for authorized users to read. */
export interface ToolLog {
  /** Appends one or more lines. Over the size limit, the middle is dropped, because errors come last. */
  append(text: string): void;
  /** Masks this value everywhere, including in text appended earlier. */
  addSecret(value: unknown): void;
  /** Masks the words of these secret files in `maskValue` and `text`. `mask` leaves them, because it is also for our own sentences. */
  addSecretFiles(files: Iterable<string>): void;
  /** See `Masking.publish`. */
  addNames(names: Iterable<string>): void;
  /** Returns the collected output with secrets masked. */
  text(): string;
  /** Masks the known secrets in any text. */
  mask(text: string): string;
  /** For a value in a diff. Also masks pieces of the secrets that the job was given, since a template can cut those unmarked. */
  maskValue(text: string): string;
  /** What users see while the job runs. */
  readonly live: LiveLog;
  /** Shows all further output live. Only for a job that will learn no more secrets. */
  showLive(): void;
}

const maxCharacters = 256 * 1024;

/** Creates a log that masks the job's secret variables and `work.mask`, which includes environment secrets. */
export function createToolLog(work: Pick<ToolWork, 'mask' | 'variables' | 'secretVariables'>): ToolLog {
  const masking = createMasking();
  const words = createFileWords();
  for (const text of work.mask) masking.mark(text);
  for (const name of work.secretVariables) masking.mark(work.variables[name]);
  const [head, tail]: [string[], string[]] = [[], []];
  let [headSize, tailSize, omitted] = [0, 0, 0];
  const live = createLiveLog(masking);
  let isLive = false;

  function append(text: string): void {
    if (isLive) live.show(text);
    const size = text.length + 1;
    if (tail.length === 0 && headSize + size <= maxCharacters / 2) {
      head.push(text);
      headSize += size;
      return;
    }
    tail.push(text.slice(-maxCharacters / 2));
    tailSize += Math.min(size, maxCharacters / 2);
    if (tailSize > maxCharacters) shorten();
  }

  /** Trims to half the limit, so that trimming is rare. */
  function shorten(): void {
    let count = 0;
    for (; tailSize > maxCharacters / 2; count += 1) tailSize -= (tail[count] ?? '').length + 1;
    tail.splice(0, count);
    omitted += count;
  }

  let piecesIn: ReturnType<typeof createPieceFinder> | undefined;
  function maskValue(text: string): string {
    piecesIn ??= createPieceFinder(stringsIn([work.mask, work.secretVariables.map((name) => work.variables[name])]));
    const masked = masking.maskText(text);
    return words.mask(redactSpans(masked, piecesIn(masked)));
  }

  const maskedText = (): string =>
    words.mask(masking.maskOutput([...head, ...(omitted === 0 ? [] : [`… ${omitted} more …`]), ...tail].join('\n')));

  return {
    append,
    addSecret: (value) => masking.mark(value),
    addSecretFiles: words.add,
    addNames(names) {
      const all = [...names];
      masking.publish(all);
      words.publish(all);
    },
    text: maskedText,
    mask: (text) => masking.maskText(text),
    maskValue,
    live,
    showLive() {
      isLive = true;
    },
  };
}

export const markerOf = ({ addSecret, addNames }: ToolLog): Marker => ({ mark: addSecret, publish: addNames });

const stringsIn = (value: unknown): string[] =>
  typeof value === 'string'
    ? [value]
    : typeof value === 'object' && value
      ? Object.values(value).flatMap(stringsIn)
      : [];

/** Tests a text for the secrets that the job was given. Unlike those that it learns from a plan, they are the same before and after an apply. */
export function holdsInputSecret(work: Parameters<typeof createToolLog>[0]): (text: string) => boolean {
  const { mask } = createToolLog(work);
  return (text) => mask(text) !== text;
}

/**
 * What a job shows while it runs. The stored output is masked at the end, when the job knows every secret. Text that has been shown cannot be
 * masked later, so nothing gets here unless a driver vouches for it.
 */
export interface LiveLog {
  /** Shows lines that cannot hold a secret which the job has yet to learn. */
  show(text: string): void;
  readonly resources: ResourceCount;
  /** Masked with the secrets known by now. */
  read(): JobProgress;
}

/** Masking can shorten the text, so more is kept than is sent. */
const kept = 2 * progressLimits.sentOutput;

function createLiveLog({ maskSoFar, maskText }: Pick<Masking, 'maskSoFar' | 'maskText'>): LiveLog {
  const resources = createResourceCount();
  let [text, isCut] = ['', false];
  return {
    show(more) {
      text += `${more}\n`;
      if (text.length > 2 * kept) [text, isCut] = [text.slice(-kept), true];
    },
    resources,
    read: () => ({
      output: maskedTail({ text, isCut }, maskSoFar, progressLimits.sentOutput),
      resources: resources.read(maskText),
    }),
  };
}
