/** Cross-field rules of `notify`. */
import type { Problem } from '../errors/error.ts';
import type { Policy } from '../model/config/policy.ts';
import { quoted } from '../text/quoted.ts';
import type { Path, PositionOf } from '../yaml/path.ts';
import { notifySecrets } from './notify.ts';
import { environmentPolicy, environmentsIn, isProtected } from './policy.ts';

/** Refuses settings that would hand a receiver's secret to unreviewed code. */
export function notifyProblems(policy: Policy, positionOf: PositionOf): Problem[] {
  const secrets = notifySecrets(policy);
  return Object.entries(policy.environments).flatMap(([name, { readSecrets = {}, readCredentials, stacks }]) => {
    const given: (readonly [Path, string])[] = [
      ...Object.entries(readSecrets).map(([key, address]) => [['read_secrets', key], address] as const),
      ...Object.entries(readCredentials).map(([key, one]) => [['read_credentials', key], `env://${one}`] as const),
      ...Object.entries(isProtected(policy, name) ? {} : (stacks?.secrets ?? {})).map(
        ([key, address]) => [['stacks', 'secrets', key], address] as const,
      ),
    ];
    return given
      .filter(([, address]) => secrets.includes(address))
      .map(([path, address]): Problem => {
        const message = `${quoted(address)} is a secret of \`notify\`, and unreviewed code could read it here: use another secret`;
        return { code: 'POLICY_INVALID', message, at: positionOf(['environments', name, ...path]) };
      });
  });
}

/** Warns about an entry that can never be sent. An entry for several things may list some that its environments lack. */
export function notifyWarnings(policy: Policy, positionOf: PositionOf): Problem[] {
  const scans = (name: string): boolean => {
    const { enabled, notify, notifyAfterFailures } = environmentPolicy(policy, name).drift;
    return enabled && (notify || notifyAfterFailures !== undefined);
  };
  return (policy.notify ?? []).flatMap(({ on, environments = environmentsIn(policy) }, index): Problem[] => {
    if (on.some((topic) => topic !== 'drift') || environments.some(scans)) return [];
    const message =
      'this entry sends nothing, because none of its environments reports drift: set `drift: { enabled: true }` in one, without `notify: false`';
    return [{ code: 'POLICY_DOUBTFUL', message, at: positionOf(['notify', index, 'on']) }];
  });
}
