import type { ServerProfile } from './profile.ts';

/** Fly's macaroons have their own scheme, which `fly tokens create` prints as part of the token (`AuthorizationHeader` in superfly/fly-go). */
export const fly: ServerProfile = {
  tokenScheme: { name: 'FlyV1', tokens: /(^|,)(fm2|fm1r)_/ },
};
