import type { OpCall } from '../../model/op/call.ts';
import type { MissingObject } from '../servers/profile.ts';
import { serverProfiles } from '../servers/profiles.ts';
import { apiOf, baseOf } from './api-block.ts';

/** Some servers answer 404 to a credential without access. @throws LockkeeperError PROVIDER_AUTH if the object may only be hidden. */
export async function confirmGone(object: Omit<MissingObject, 'baseUrl'>, call: OpCall): Promise<void> {
  const baseUrl = baseOf(apiOf(call.provider));
  for (const profile of serverProfiles) await profile.confirmGone?.({ ...object, baseUrl }, call);
}
