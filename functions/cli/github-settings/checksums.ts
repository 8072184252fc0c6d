/**
 * GitHub never shows a secret's value. So each state secret that `state init` uploads gets an environment variable
 * with short hashes of its parts, which counts until someone sets the secret again.
 */
import { z } from 'zod';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import type { SettingsApi } from './api.ts';

const checksumShape = z.object({
  /** By the part's name, such as `password`. */
  parts: z.record(z.string(), z.string()),
  /** The state opens with this secret while its current keys are among these. */
  keyIds: z.array(z.string()).optional(),
});
const storedShape = checksumShape.extend({ format: z.literal(1), secretSetAt: z.number() });
const variableShape = z.object({ value: z.string() });

export type Checksum = z.infer<typeof checksumShape>;

interface StoredSecret {
  /** Of its environment, in the API. */
  readonly path: string;
  readonly name: string;
  /** By GitHub's clock. */
  readonly setAt: number | undefined;
}

export const checksumVariable = (secret: string): string => `${secret}_CHECKSUM`;

const variablePath = ({ path, name }: StoredSecret): string => `${path}/variables/${checksumVariable(name)}`;

export async function readChecksum(api: SettingsApi, secret: StoredSecret): Promise<Checksum | undefined> {
  const variable = await api.find(variablePath(secret), variableShape);
  const { data } = storedShape.safeParse(tryParseObject(variable?.value ?? ''));
  return data?.secretSetAt === secret.setAt ? data : undefined;
}

export async function saveChecksum(api: SettingsApi, secret: StoredSecret, checksum: Checksum): Promise<void> {
  const value = JSON.stringify({ format: 1, secretSetAt: secret.setAt, ...checksum });
  const body = { name: checksumVariable(secret.name), value };
  if (await api.find(variablePath(secret), variableShape)) await api.send('PATCH', variablePath(secret), body);
  else await api.send('POST', `${secret.path}/variables`, body);
}
