import { createPrivateKey } from 'node:crypto';
import { registry } from '../../../../shared/adapters/registry.ts';
import type { Step } from '../../../../shared/errors/advice.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { tryParseObject } from '../../../../shared/json/json-value.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { allOps } from '../../../../shared/model/op/op.ts';
import type { AppKey } from '../../../../shared/platform/github/client/as-app.ts';
import { fingerprintKey } from '../../../../shared/secrets/keys.ts';
import { parseReference } from '../../../../shared/secrets/reference.ts';
import type { Resolution } from '../../../../shared/secrets/source.ts';
import { prefixOf } from '../../backends/remote/outputs.ts';
import { secretsOfNotify } from '../../secrets/needed-secrets.ts';
import { type Finding, failure, passed, warning } from '../report.ts';
import type { Probes } from './probes.ts';

/** `app` is the only secret value returned. It is set if valid, for the GitHub checks. */
export interface SecretFindings {
  readonly findings: readonly Finding[];
  readonly app?: AppKey;
}

const minWebhookSecretLength = 20;

/** Checks that the installation's own secrets exist and have the right format. */
export async function secretFindings(
  probes: Pick<Probes, 'secret'>,
  outputs: Readonly<Record<string, string>>,
): Promise<SecretFindings> {
  const webhook = String(outputs['WebhookSecretName']);
  const app = String(outputs['GithubAppSecretName']);
  const prefix = prefixOf(webhook);
  const read = { webhook: await probes.secret(webhook), app: await probes.secret(app) };
  const key = read.app.found ? parseAppKey(read.app.value) : undefined;
  const findings = [
    formatFinding(
      webhook,
      read.webhook,
      isWebhookSecret,
      `it must be at least ${minWebhookSecretLength} characters, without whitespace`,
      'Set it to a random value, and use the same value as the GitHub App’s webhook secret.',
    ),
    formatFinding(app, read.app, () => typeof key === 'object', typeof key === 'string' ? key : '', {
      verb: 'setup',
      flags: { 'replace-github-app': read.app.found },
      note: 'See docs/guides/deploy.md.',
    }),
  ];
  for (const name of ['fingerprint-key', 'sealing-key']) {
    const id = `${prefix}/${name}`;
    const restore =
      'Restore its previous value. Stored fingerprints and encrypted values are unusable with any other key. See docs/guides/state.md#rotate-the-keys.';
    findings.push(formatFinding(id, await probes.secret(id), isKey, 'it is shorter than 32 characters', restore));
  }
  return { findings, ...(typeof key === 'object' ? { app: key } : {}) };
}

/** Lists the names of the secrets that plans can use, by environment. */
export function planSecretsFinding(names: readonly string[], prefix: string): Finding {
  const check = 'secrets of plans';
  const places = names.flatMap((name) => {
    const [environment, secret, ...deeper] = name.slice(prefix.length + 1).split('/');
    return environment && secret && deeper.length === 0 ? [{ environment, secret }] : [];
  });
  if (places.length === 0) {
    const remedy: Step = {
      verb: 'set-secret',
      how: 'for each provider that your plans use',
      note: 'See docs/guides/deploy.md.',
    };
    return failure(check, `no provider credentials found under ${prefix}/<environment>/`, remedy);
  }
  const environments = Map.groupBy(places, ({ environment }) => environment);
  return passed(
    check,
    [...environments].map(([name, inside]) => `${name}: ${inside.map(({ secret }) => secret).join(', ')}`).join('; '),
  );
}

/** Warns of each `env://` stand-in in the policy's `read_secrets` that is not set. Other stores cannot be listed. */
export function standInFindings(names: readonly string[], prefix: string, policy: Policy | undefined): Finding[] {
  const wanted = Object.entries(policy?.environments ?? {}).flatMap(([environment, { readSecrets = {} }]) =>
    Object.values(readSecrets).flatMap((address) => {
      const reference = parseReference(address);
      return reference?.scheme === 'env' ? [`${environment}/${reference.name}`] : [];
    }),
  );
  return [...new Set(wanted)]
    .filter((name) => !names.includes(`${prefix}/${name}`))
    .map((name) =>
      warning(`secret ${name}`, 'merge previews need it, but it is not set', { verb: 'set-secret', name }),
    );
}

/** Warns of each environment that rehearses migrations, and has the credentials of no provider that copies databases. */
export function rehearsalFindings(names: readonly string[], prefix: string, policy: Policy | undefined): Finding[] {
  const copying = allOps(registry).filter(({ copies }) => copies);
  return Object.entries(policy?.environments ?? {})
    .filter(([, { commands }]) => commands?.rehearse)
    .flatMap(([environment]) => {
      const missing = copying.map(({ credentials }) =>
        credentials
          .map(({ variable }) => `${environment}/${variable}`)
          .filter((name) => !names.includes(`${prefix}/${name}`)),
      );
      return missing.some(({ length }) => length === 0) ? [] : missing.flat();
    })
    .map((name) => warning(`secret ${name}`, 'rehearsals need it, but it is not set', { verb: 'set-secret', name }));
}

/** Fails for each secret that the policy's `notify` needs and that is not set. */
export const notifySecretFindings = (names: readonly string[], prefix: string, policy: Policy | undefined): Finding[] =>
  [...new Set(secretsOfNotify(policy ?? {}))]
    .filter((name) => !names.includes(`${prefix}/${name}`))
    .map((name) => failure(`secret ${name}`, 'notifications need it, but it is not set', { verb: 'set-secret', name }));

function formatFinding(
  id: string,
  read: Resolution,
  isValid: (value: string) => boolean,
  shape: string,
  remedy: string | Step,
): Finding {
  const check = `secret ${id}`;
  if (!read.found) return failure(check, read.why, remedy);
  return isValid(read.value)
    ? passed(check, 'has a valid format')
    : failure(check, `its value cannot be used: ${shape}`, remedy);
}

const isWebhookSecret = (value: string): boolean => value.length >= minWebhookSecretLength && !/\s/.test(value);

/** Uses the same validation as the Lambda functions. */
const isKey = (value: string): boolean => orUndefined(() => fingerprintKey(value)) !== undefined;

/** Returns the key or an error message. Parser errors are dropped because they may quote the secret. */
export function parseAppKey(value: string): AppKey | string {
  const { appId, privateKey } = tryParseObject(value) ?? {};
  if (typeof appId !== 'string' && typeof appId !== 'number') return 'it must be JSON with an "appId"';
  if (typeof privateKey !== 'string') return 'it must be JSON with a "privateKey"';
  try {
    if (createPrivateKey(privateKey).asymmetricKeyType !== 'rsa') return 'the private key is not an RSA key';
    return { appId, privateKey };
  } catch {
    return 'the private key is not valid PEM; check its line breaks';
  }
}
