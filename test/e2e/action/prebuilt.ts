/** The Action as a release publishes it. It is built once per test run, outside the checkout, so tests must not modify it. */
import { assembleAction } from '../../../infra/release/prebuilt-action.ts';
import { packedBuild } from '../../support/package.ts';
import { builtOnce } from '../built-once.ts';

export const sharedBuild = async (): Promise<string> =>
  packedBuild ??
  builtOnce('dist', async (dist) => (await import('../../../infra/build.ts')).buildInto(dist, { strict: true }));

export const prebuiltAction = (): Promise<string> =>
  builtOnce('action', async (folder) => assembleAction(await sharedBuild(), folder));
