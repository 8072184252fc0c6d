/** Requests to Systems Manager Parameter Store. */
import { z } from 'zod';
import { hasCode, LockkeeperError, problemOf, withAdvice } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import { refusedAsExisting } from '../http/refused-create.ts';
import { awsCodeOf } from '../sigv4/responses.ts';
import { operation } from './provider.ts';

const parameter = z.object({ Name: z.string(), Type: z.string(), Value: z.string(), Version: z.number() });
export type Parameter = z.infer<typeof parameter>;

const text = z.string().optional();
/** Read as a list, and written as the text of a JSON array. */
const policies = z
  .array(z.object({ PolicyText: z.string() }))
  .transform((all) => (all.length === 0 ? undefined : `[${all.map(({ PolicyText }) => PolicyText).join(',')}]`));
const metadata = z.object({
  Name: z.string(),
  Version: z.number(),
  Description: text,
  KeyId: text,
  Tier: text,
  AllowedPattern: text,
  DataType: text,
  // MiniStack returns the text that it was sent.
  Policies: z.union([policies, z.string()]).optional(),
});
export type Metadata = z.infer<typeof metadata>;

export type ParameterWrite = Pick<Parameter, 'Type' | 'Value'> & Pick<Metadata, 'Description' | 'KeyId' | 'Tier'>;

const page = z.object({ Parameters: z.array(metadata), NextToken: z.string().nullish() });
const written = z.object({ Version: z.number() });
const maxPages = 1000;
/** How long AWS asks to wait between deleting a parameter and creating one of its name. */
const afterDeleteMs = 30_000;

/** `name` and `/name` are one parameter. */
export const fullName = (name: string): string => name.replace(/^\/?/, '/');

export async function readParameter({ http }: OpCall, Name: string): Promise<Parameter | undefined> {
  const request = operation(
    'AmazonSSM.GetParameter',
    { Name, WithDecryption: true },
    z.object({ Parameter: parameter }),
  );
  return (await orAbsent(http.send(request)))?.Parameter;
}

/**
 * Reads the settings that GetParameter omits. The search can return empty pages, and can lag behind a write.
 * @throws LockkeeperError PROVIDER_AGAIN until it shows this version.
 */
export async function readMetadata(call: OpCall, { Name, Version }: Parameter): Promise<Metadata> {
  const Values = spellingsOf(Name);
  const search = { ParameterFilters: [{ Key: 'Name', Option: 'Equals', Values }], MaxResults: 50 };
  let NextToken: string | undefined;
  for (let pages = 0; pages < maxPages; pages++) {
    const answer = await call.http.send(operation('AmazonSSM.DescribeParameters', { ...search, NextToken }, page));
    const found = answer.Parameters.find((one) => Values.includes(one.Name) && one.Version >= Version);
    if (found) return found;
    if (!answer.NextToken) break;
    NextToken = answer.NextToken;
  }
  throw new LockkeeperError({
    code: 'PROVIDER_AGAIN',
    message: `AWS does not list the current settings of SSM parameter ${Name} yet.`,
    details: { at: call.now() + 5_000, busy: true },
  });
}

/** @throws LockkeeperError PROVIDER_AGAIN if the name is taken but has no parameter, as after a delete by anyone. */
export async function createParameter(call: OpCall, Name: string, wanted: ParameterWrite): Promise<void> {
  const request = operation('AmazonSSM.PutParameter', { ...wanted, Name, Overwrite: false }, written);
  await refusedAsExisting(call.http.send(request)).catch(async (thrown: unknown) => {
    if (!hasCode(thrown, 'PROVIDER_CONFLICT') || (await mayExist(call, Name))) throw thrown;
    throw new LockkeeperError({
      code: 'PROVIDER_AGAIN',
      message: `AWS has not yet freed the name of the deleted SSM parameter ${Name}.`,
      details: { at: call.now() + afterDeleteMs, busy: true },
    });
  });
}

const spellingsOf = (name: string): string[] => [...new Set([name, fullName(name), name.replace(/^\/(?!.*\/)/, '')])];

/** True if a read fails, so that someone else's parameter is never taken for the result of this create. */
async function mayExist(call: OpCall, name: string): Promise<boolean> {
  for (const spelling of spellingsOf(name)) if (await readParameter(call, spelling).catch(() => true)) return true;
  return false;
}

/** Sends every setting again, because an omitted key, for one, falls back to the account's default. Tags stay by themselves. */
export async function updateParameter(call: OpCall, live: Parameter, wanted: ParameterWrite): Promise<void> {
  const { Version: _version, ...kept } = await readMetadata(call, live);
  const body = {
    ...kept,
    ...wanted,
    KeyId: (wanted.Type === 'SecureString' && (wanted.KeyId || kept.KeyId)) || undefined,
    Overwrite: true,
  };
  await call.http
    .send({ ...operation('AmazonSSM.PutParameter', body, written), idempotent: true })
    .catch((thrown: unknown) => {
      if (awsCodeOf(thrown) !== 'HierarchyTypeMismatchException') throw thrown;
      // Deleting it unasked would lose its tags and history, and leave its readers without a value.
      const message = `AWS refuses to change SSM parameter ${live.Name} from ${live.Type} to ${wanted.Type}.`;
      const hint =
        'Give the line another `name`, or recreate the line, which deletes the parameter with its tags and history.';
      throw new LockkeeperError(withAdvice({ ...problemOf(thrown), message }, hint));
    });
}

export async function deleteParameter({ http }: OpCall, { Name }: Parameter): Promise<void> {
  await orAbsent(http.send({ ...operation('AmazonSSM.DeleteParameter', { Name }, z.unknown()), idempotent: true }));
}
