import type { Problem } from '../errors/error.ts';
import type { ActiveLine, ProviderBlock } from '../model/config/plan.ts';
import type { Policy } from '../model/config/policy.ts';
import { credentialsOf, isStack, opOf } from '../runtime/line-call.ts';
import type { Ports } from '../runtime/ports.ts';
import { authorizeLines } from './authorize-lines.ts';

/** Everything that the policy denies to these lines. Runs, merge previews and `validate` all ask here, so they agree. */
export const policyDenials = (
  ports: Pick<Ports, 'registry'>,
  policy: Policy,
  environment: string,
  lines: readonly ActiveLine[],
): Problem[] =>
  authorizeLines(
    policy,
    environment,
    lines,
    (line) => credentialsOf(opOf(ports, line), line.provider as ProviderBlock).map(({ variable }) => variable),
    (line) => isStack(ports, line),
  );
