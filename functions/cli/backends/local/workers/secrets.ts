import type { Vault } from '../../../../../infra/local/secrets/vault.ts';
import type { ListedHost } from '../../../../../shared/platform/secrets/api/store-fetch.ts';
import { environmentSource, localStores } from '../../../../../shared/platform/secrets/local-stores.ts';
import { routeByScheme } from '../../../../../shared/platform/secrets/secret-router.ts';
import { slackSecretOf } from '../../../../../shared/platform/slack/secret.ts';
import type { Ports, WorkerPorts } from '../../../../../shared/runtime/ports.ts';
import type { SecretSource } from '../../../../../shared/secrets/source.ts';
import { lazyChat } from '../../../../runtime/lazy-chat.ts';
import type { Context } from '../../../model/context.ts';
import { loadedPlugins } from '../../loaded-plugins.ts';

const prefix = 'lockkeeper';

/** A Slack client, if `secrets.json` has the app's credentials. */
export function localChat(
  vault: Vault,
  environment: Context['environment'],
  job: Pick<WorkerPorts, 'redactor' | 'timing'>,
): Pick<Ports, 'chat'> {
  const id = `${prefix}/slack`;
  const secret = vault.read('secret', id);
  return secret ? { chat: lazyChat(environment, job, id, async () => slackSecretOf(id, secret)) } : {};
}

/** Resolves references from environment variables, the vendors' CLIs and APIs, and the state folder's `secrets.json`. */
export function localSecretSource(
  awsAccess: { readonly vault: Vault; readonly variables: Context['environment'] },
  environment: Context['environment'],
  { redactor, timing }: Pick<WorkerPorts, 'redactor' | 'timing'>,
  listedHost?: ListedHost,
): SecretSource {
  const commands = { environment, redactor, listedHost, timeoutMs: Math.min(30_000, timing.functionTimeout / 2) };
  let loaded: Promise<SecretSource> | undefined;
  const aws: SecretSource = {
    async resolve(...args) {
      loaded ??= import('./aws-secrets.ts').then(({ awsSecretSource }) =>
        awsSecretSource({ ...commands, ...awsAccess, prefix }),
      );
      return (await loaded).resolve(...args);
    },
  };
  const sources = { env: environmentSource(environment), 'aws-sm': aws, ssm: aws, ...localStores(commands) };
  return routeByScheme({ ...sources, ...(loadedPlugins.secrets && { plugin: loadedPlugins.secrets }) });
}
