import type { Problem } from '../../errors/error.ts';
import type { ActiveLine, ProviderBlock } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { credentialsOf, isStack, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { authorizeLines } from './authorize-lines.ts';
import { privateHostDenials, type Withheld } from './private-hosts.ts';

const onInstallation: Withheld = {
  why: 'cannot be reached from an installation: `private_hosts` is for local and CI runs',
  advice: [
    'Move the line to a plan that runs locally or in CI. If the host has a public address, list it in `http_hosts` instead.',
  ],
};

/** Everything that the policy denies to these lines. Runs, merge previews and `validate` all ask here, so they agree. */
export const policyDenials = (
  ports: Pick<Ports, 'registry' | 'mode'>,
  policy: Policy,
  environment: string,
  lines: readonly ActiveLine[],
): Problem[] => [
  ...authorizeLines(
    policy,
    environment,
    lines,
    (line) => credentialsOf(opOf(ports, line), line.provider as ProviderBlock).map(({ variable }) => variable),
    (line) => isStack(ports, line),
  ),
  ...(modeOf(ports).reachesPrivateHosts ? [] : privateHostDenials(policy, environment, lines, onInstallation)),
];
