import { failedRequest } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { refusedWhen } from '../http/refused-create.ts';
import type { MissingObject } from '../servers/profile.ts';
import { serverProfiles } from '../servers/profiles.ts';
import { apiOf, baseOf } from './api-block.ts';

/** Resolves to undefined if the request fails with 404, 410 or one of the `gone` statuses. */
export async function orGone<T>(response: Promise<T>, gone: readonly number[] = []): Promise<T | undefined> {
  try {
    return await response;
  } catch (thrown) {
    if (isGone(thrown, gone)) return undefined;
    throw thrown;
  }
}

const isGone = (thrown: unknown, gone: readonly number[]): boolean =>
  thrown instanceof LockkeeperError &&
  (thrown.code === 'PROVIDER_NOT_FOUND' || [410, ...gone].includes(statusOf(thrown)));

/** Converts a conflict or one of the `exists` statuses to PROVIDER_CONFLICT with `details.exists`, meaning that this request did not create the object. */
export const orExists = <T>(create: Promise<T>, exists: readonly number[]): Promise<T> =>
  refusedWhen(create, (error) => error.code === 'PROVIDER_CONFLICT' || exists.includes(statusOf(error)));

/** The HTTP status of a failed request, or NaN. */
export const statusOf = (thrown: unknown): number => failedRequest(thrown).status ?? Number.NaN;

/** Some servers answer 404 to a credential without access. @throws LockkeeperError PROVIDER_AUTH if the object may only be hidden. */
export async function confirmGone(object: Omit<MissingObject, 'baseUrl'>, call: OpCall): Promise<void> {
  const baseUrl = baseOf(apiOf(call.provider));
  for (const profile of serverProfiles) await profile.confirmGone?.({ ...object, baseUrl }, call);
}
