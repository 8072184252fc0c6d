import type { Recall } from './resource.ts';

/** The `recall` of a resource that is still needed once its pull request is merged, so that a destroy then leaves it. */
export const keptAfterMerge = (isKept: boolean): Recall => ({ keep_after_merge: isKept });

export const isKeptAfterMerge = ({ recall }: { readonly recall?: Recall }): boolean =>
  recall?.['keep_after_merge'] === true;
