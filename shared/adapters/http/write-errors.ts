import { advised } from '../../errors/advice.ts';
import { badResponse, LockkeeperError } from '../../errors/error.ts';

/** For an API that would overwrite silently: a resource to create has appeared since the line was inspected. */
export const createdMeanwhile = (label: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `${label} already exists. It was created after Lockkeeper read the live state.`,
    ...advised({ verb: 'plan', to: 'compare it with the plan file' }),
    details: { exists: true },
  });

export const writeNotShown = (label: string): LockkeeperError =>
  badResponse(`The change to ${label} was accepted, but the provider does not show it.`);
