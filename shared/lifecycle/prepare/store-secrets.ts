import { RetryLater } from '../../errors/error.ts';
import type { ActiveLine, ProviderBlock } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { Run } from '../../model/run/run.ts';
import { isSecretAllowed } from '../../policy/authorize/authorize-lines.ts';
import { environmentPolicy, policyOf } from '../../policy/policy.ts';
import { absent, equal } from '../../ports/table.ts';
import { credentialsOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { ringsOf } from '../../secrets/key-ring.ts';
import { freshSalt } from '../../secrets/keys.ts';
import { encryptSecretSet, resolveSecretSet, type SecretSet } from '../../secrets/secret-set.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { deleteRunSecrets } from '../../store/runs/delete-secrets.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { runSecretsKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** A line, a ledger entry or a rehearsal's account. */
export type CredentialUser = Pick<ActiveLine | Entry, 'adapter' | 'op' | 'provider'>;

/**
 * Resolves the secrets of the active lines and the credentials for them and the other users, and stores them encrypted with the run.
 * @param tools addresses of the secrets that policy gives to stack tools.
 */
export async function storeRunSecrets(
  ports: Ports,
  run: Run,
  lines: readonly ActiveLine[],
  others: readonly CredentialUser[],
  tools: readonly string[] = [],
): Promise<SecretSet> {
  const references = [...lines.flatMap((line) => line.secrets), ...tools];
  return resolveAndStore(ports, run, references, [...lines, ...others]);
}

/**
 * For a removal, resolves the secrets that entries were last written with, only to mask them in provider responses. Missing values are
 * ignored, and an unreadable policy falls back to the defaults.
 */
export async function storeRemovalSecrets(
  ports: Ports,
  run: Run,
  ledger: readonly LedgerLine[],
  entries: readonly Entry[],
  tools: readonly string[] = [],
): Promise<SecretSet> {
  // A provider's error can quote any value of the scope, not only those that this run removes or restores.
  const references = [
    ...new Set(ledger.flatMap((line) => line.entries).flatMap((entry) => Object.keys(entry.secretFingerprints ?? {}))),
  ];
  const policy = references.length === 0 ? policyOf() : await loadPolicy(ports, run.repository).catch(() => policyOf());
  const allowed = references.filter((reference) => isSecretAllowed(policy, run.environment, reference));
  const sources = entries.flatMap((entry) => describeEntry(entry).credentialSources ?? []);
  return resolveAndStore(ports, run, [...allowed, ...tools], [...entries, ...sources]);
}

/** For a merge preview: only the read-only credentials and secrets that policy names, each in place of the real one. */
export async function storeReadCredentials(
  ports: Ports,
  run: Run,
  lines: readonly ActiveLine[],
  policy: Policy,
  tools: readonly string[],
): Promise<SecretSet> {
  const addresses = [...lines.flatMap((line) => line.secrets), ...tools];
  const set = await resolveReadOnly(ports, run, policy, addresses, credentialVariables(ports, lines));
  await store(ports, run, set);
  return set;
}

/** The stand-ins that policy names for these secrets and credentials, under the real ones' names. */
async function resolveReadOnly(
  ports: Ports,
  run: Run,
  policy: Policy,
  references: readonly string[],
  variables: readonly string[],
): Promise<SecretSet> {
  const { readCredentials, readSecrets = {} } = environmentPolicy(policy, run.environment);
  const standIns = references.flatMap((address) => {
    // mutation-point: merge-preview.stand-in
    const standIn = readSecrets[address];
    return standIn === undefined ? [] : [{ address, standIn }];
  });
  const used = variables.flatMap((variable) => {
    const name = Object.hasOwn(readCredentials, variable) ? readCredentials[variable] : undefined;
    return name === undefined ? [] : [{ variable, name }];
  });
  const names = used.map(({ name }) => name);
  const addresses = standIns.map(({ standIn }) => standIn);
  const { credentials, ...read } = await resolveFor(ports, run, addresses, names);
  const byAddress = (found: SecretSet['references'], prefix = ''): SecretSet['references'] =>
    Object.fromEntries(
      standIns.flatMap(({ address, standIn }) => (standIn in found ? [[address, prefix + found[standIn]]] : [])),
    );
  const given = used.flatMap(({ variable, name }) =>
    credentials[name] === undefined ? [] : [[variable, credentials[name]]],
  );
  return {
    references: byAddress(read.references),
    failures: byAddress(read.failures, 'its stand-in in `read_secrets` cannot be read: '),
    credentials: Object.fromEntries(given),
  };
}

export interface OwnSecrets {
  readonly set: SecretSet;
  /** The addresses that have their stand-in's value. */
  readonly replaced: readonly string[];
}

/** For a user's plan with the review role: their own secrets and credentials, and the read-only ones where they have none. */
export async function storeOwnSecrets(
  ports: Ports,
  run: Run,
  lines: readonly ActiveLine[],
  others: readonly CredentialUser[],
  policy: Policy,
  tools: readonly string[],
): Promise<OwnSecrets> {
  const addresses = [...lines.flatMap((line) => line.secrets), ...tools];
  const variables = credentialVariables(ports, [...lines, ...others]);
  const own = await resolveFor(ports, run, addresses, variables);
  const unset = variables.filter((variable) => own.credentials[variable] === undefined);
  const read = await resolveReadOnly(ports, run, policy, Object.keys(own.failures), unset);
  const set: SecretSet = {
    references: { ...own.references, ...read.references },
    failures: Object.fromEntries(Object.entries(own.failures).filter(([address]) => !(address in read.references))),
    credentials: { ...own.credentials, ...read.credentials },
  };
  await store(ports, run, set);
  return { set, replaced: Object.keys(read.references) };
}

/** For a scan: the lines' secrets, needed to compare live values, and read-only credentials where policy names them. */
export async function storeScanSecrets(
  ports: Ports,
  run: Run,
  lines: readonly ActiveLine[],
  policy: Policy,
  tools: readonly string[] = [],
): Promise<SecretSet> {
  const { readCredentials } = environmentPolicy(policy, run.environment);
  const nameOf = (variable: string): string =>
    (Object.hasOwn(readCredentials, variable) ? readCredentials[variable] : undefined) ?? variable;
  const variables = [...new Set(credentialVariables(ports, lines))];
  const references = [...lines.flatMap((line) => line.secrets), ...tools];
  const { credentials, ...set } = await resolveFor(ports, run, references, variables.map(nameOf));
  const given = variables.flatMap((variable) => {
    const value = credentials[nameOf(variable)];
    return value === undefined ? [] : [[variable, value]];
  });
  const withCredentials: SecretSet = { ...set, credentials: Object.fromEntries(given) };
  await store(ports, run, withCredentials);
  return withCredentials;
}

export const credentialVariables = (ports: Pick<Ports, 'registry'>, users: readonly CredentialUser[]): string[] =>
  users.flatMap((at) => {
    // An entry whose plugin is not loaded fails its own line, and must not stop the others.
    const op = ports.registry.find(at.adapter, at.op);
    return op ? credentialsOf(op, at.provider as ProviderBlock).map(({ variable }) => variable) : [];
  });

async function resolveAndStore(
  ports: Ports,
  run: Run,
  references: readonly string[],
  users: readonly CredentialUser[],
): Promise<SecretSet> {
  const set = await resolveFor(ports, run, references, credentialVariables(ports, users));
  await store(ports, run, set);
  return set;
}

/**
 * Stores the encrypted set. Keeps an existing salt, since earlier rounds may have encrypted one-time outputs with it. The write is
 * conditional, so a slow step cannot replace a salt in use.
 * @throws RetryLater if another step stored a set meanwhile.
 */
async function store(ports: Pick<Ports, 'keys' | 'table' | 'clock' | 'ids'>, run: Run, set: SecretSet): Promise<void> {
  const key = runSecretsKey(run.id);
  const found = await ports.table.get(key);
  const salt = found?.['salt'] ?? freshSalt(ports.keys.sealing);
  const ttl = runTtl(ports.clock.now());
  const put = {
    sealed: encryptSecretSet(ports.keys.sealing, run.id, set),
    salt,
    keys: ringsOf(ports.keys),
    round: run.round,
    sealedIn: run.phase,
    ttl,
  };
  const stored = await write(ports, key, { put }, found ? equal('writeId', found['writeId'] as string) : absent);
  if (!stored.won) throw new RetryLater(`another step of run ${run.id} has stored its secrets`, 0);
  if (ports.clock.now() > (run.progress.step?.until ?? 0)) await deleteIfRunStopped(ports, run);
}

/** The `deleteRunSecrets` mode for each phase that needs no secrets. */
const cleanUpByPhase = { awaiting: 'plan', waiting: 'wait', done: 'end' } as const;

/** A step that outlived its claim may have stored secrets after the run paused or ended. Deletes them and throws RetryLater in that case. */
async function deleteIfRunStopped(ports: Pick<Ports, 'table' | 'ids'>, { id }: Run): Promise<void> {
  const now = await readRun(ports.table, id);
  const after = now && cleanUpByPhase[now.phase as keyof typeof cleanUpByPhase];
  if (!now || !after) return;
  await deleteRunSecrets(ports, now, after);
  throw new RetryLater(`run ${id} paused or ended during this step`, 0);
}

const resolveFor = (
  ports: Ports,
  run: Run,
  references: readonly string[],
  variables: readonly string[],
): Promise<SecretSet> =>
  resolveSecretSet(ports.secretsFor?.(run) ?? ports.secrets, run.environment, references, variables, ports.redactor);
