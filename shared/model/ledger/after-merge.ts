import type { Recall } from '../op/resource.ts';
import type { Entry } from './entry.ts';

/** The `recall` of a resource that is still needed once its pull request is merged, so that a destroy then leaves it. */
export const keptAfterMerge = (isKept: boolean): Recall => ({ keep_after_merge: isKept });

export const isKeptAfterMerge = ({ recall }: Pick<Entry, 'recall'>): boolean => recall?.['keep_after_merge'] === true;
