import { say } from '../../../shared/advice/sentences.ts';
import { installationReader } from '../backends/remote/remedies.ts';
import { type Finding, failure, passed } from '../doctor/finding.ts';
import { isPlanSecret } from '../secrets/needed-secrets.ts';
import { type SecretStore, warnIfUnmaskable } from '../secrets/secret-store.ts';
import type { SetupSession } from './session/session.ts';

/** Stores the supplied secrets, asks for the others that the plans need, and reports what is still missing. Replaces none. */
export async function storePlanSecrets(session: SetupSession, store: SecretStore): Promise<Finding> {
  const { needed, supplied, reporter, installation } = session;
  const stored = await store.names();
  const missing: string[] = [];
  for (const name of new Set([...supplied.keys(), ...needed.keys()].filter(isPlanSecret))) {
    if (stored.includes(name) && !supplied.has(name)) continue;
    const value = supplied.get(name) ?? (await askForSecret(session, name));
    if (!value) missing.push(name);
    else if (await store.create(name, value)) {
      reporter.note(`Stored ${name}.`);
      warnIfUnmaskable(session, name, value);
    } else
      reporter.note(
        say(installationReader(installation), `Kept the stored ${name}.`, {
          verb: 'set-secret',
          name,
          flags: { replace: true },
          to: 'change it',
        }),
      );
  }
  const check = 'secrets of plans';
  if (missing.length > 0)
    return failure(check, `not set: ${missing.join(', ')}`, { verb: 'set-secret', how: 'for each' });
  return passed(check, [...needed.keys()].join(', ') || 'no plan in this folder needs one');
}

async function askForSecret(
  { prompt, input, needed, reporter }: SetupSession,
  name: string,
): Promise<string | undefined> {
  if (!prompt || input.yes || input.skipSecrets) return undefined;
  if (needed.get(name)) reporter.note(`Create ${name} at ${needed.get(name)}`);
  return prompt(`Value of ${name} (hidden; Enter skips): `, { hidden: true });
}
