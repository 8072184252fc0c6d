import type { Masking } from '../../../shared/drift/format/masking.ts';
import { type JobProgress, progressLimits } from '../../../shared/model/iac/job-progress.ts';
import { maskedTail } from '../../../shared/redact/masked-tail.ts';
import { createResourceCount, type ResourceCount } from './resource-count.ts';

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

export function createLiveLog({ maskSoFar, maskText }: Pick<Masking, 'maskSoFar' | 'maskText'>): LiveLog {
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
