import { z } from 'zod';
import type { ReferenceTo } from '../../../secrets/reference.ts';
import { LookupFailed, type Session } from './session.ts';

const secret = z.object({ value: z.object({ computed: z.string().nullish() }) });

/** Returns the computed value, in which references to other Doppler secrets are expanded. */
export async function readDoppler(
  session: Session,
  { project, config, name }: ReferenceTo<'doppler'>,
): Promise<string> {
  const headers = {
    accept: 'application/json',
    authorization: `Bearer ${await session.credential('LOCKKEEPER_DOPPLER_TOKEN')}`,
  };
  const url = `https://api.doppler.com/v3/configs/config/secret?${new URLSearchParams({ project, config, name })}`;
  const { value } = await session.json(url, secret, { headers });
  if (typeof value.computed !== 'string') throw new LookupFailed('the secret does not exist, or is restricted');
  return value.computed;
}
