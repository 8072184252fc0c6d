/** Cross-field rules of `notify`. */
import type { Policy } from '../../model/config/policy.ts';
import { quoted } from '../../text/quoted.ts';
import type { Path } from '../../yaml/path.ts';
import { notifySecrets } from '../notify.ts';
import { environmentPolicy, environmentsIn, isProtected } from '../policy.ts';
import type { PolicyCheck } from './policy-check.ts';

/** Refuses settings that would hand a receiver's secret to unreviewed code. */
export function validateNotify({ report }: PolicyCheck, policy: Policy): void {
  const secrets = notifySecrets(policy);
  for (const [name, { readSecrets = {}, readCredentials, stacks }] of Object.entries(policy.environments)) {
    const validate = (path: Path, address: string): void => {
      const message = `${quoted(address)} is a secret of \`notify\`, and unreviewed code could read it here: use another secret`;
      if (secrets.includes(address)) report(['environments', name, ...path], message);
    };
    for (const [key, address] of Object.entries(readSecrets)) validate(['read_secrets', key], address);
    for (const [key, secret] of Object.entries(readCredentials)) validate(['read_credentials', key], `env://${secret}`);
    if (isProtected(policy, name)) continue;
    for (const [key, address] of Object.entries(stacks?.secrets ?? {})) validate(['stacks', 'secrets', key], address);
  }
}

/** Warns about an entry that can never be sent. An entry for several things may list some that its environments lack. */
export function checkNotify({ warn }: PolicyCheck, policy: Policy): void {
  const scans = (name: string): boolean => {
    const { enabled, notify, notifyAfterFailures } = environmentPolicy(policy, name).drift;
    return enabled && (notify || notifyAfterFailures !== undefined);
  };
  for (const [index, { on, environments = environmentsIn(policy) }] of (policy.notify ?? []).entries()) {
    if (on.some((topic) => topic !== 'drift') || environments.some(scans)) continue;
    const message =
      'this entry sends nothing, because none of its environments reports drift: set `drift: { enabled: true }` in one, without `notify: false`';
    warn(['notify', index, 'on'], message);
  }
}
