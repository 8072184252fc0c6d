import type { Problem } from '../errors/error.ts';
import type { ActiveLine } from '../model/config/plan.ts';
import type { Policy } from '../model/config/policy.ts';
import { opOf } from '../runtime/line-call.ts';
import type { Ports } from '../runtime/ports.ts';
import { didYouMean } from '../text/nearest.ts';
import { quoted } from '../text/quoted.ts';
import type { Path, PositionOf } from '../yaml/path.ts';
import { environmentPolicy } from './policy.ts';
import { downstreamOf, soakIn } from './promotion.ts';

/**
 * Why a plan cannot run the lines that `after.verify` asks of an upstream environment.
 * @param isElsewhere whether another plan of the environment has the line.
 */
export function verifyLineProblems(
  ports: Pick<Ports, 'registry'>,
  policy: Policy,
  { name, lines }: { readonly name: string; readonly lines: readonly ActiveLine[] },
  isElsewhere: (id: string) => boolean,
  positionOf?: PositionOf,
): Problem[] {
  const ids = lines.map(({ id }) => id);
  return (soakIn(policy, name)?.verify ?? []).flatMap((id): Problem[] => {
    const line = lines.find((one) => one.id === id);
    const missing = isElsewhere(id) ? undefined : `no such line runs in ${name}${didYouMean(id, ids)}`;
    const why = line ? whyUnrepeatable(ports, line) : missing;
    const message = `The policy lists ${quoted(id)} in \`after.verify\`, but ${why}.`;
    return why === undefined
      ? []
      : [{ code: 'VERIFY_INVALID', message, ...(positionOf && { at: positionOf(pathOf(policy, name, id)) }) }];
  });
}

function pathOf(policy: Policy, upstream: string, id: string): Path {
  const indexIn = (name: string): number => environmentPolicy(policy, name).after?.verify.indexOf(id) ?? -1;
  const asking = downstreamOf(policy, upstream).find((name) => indexIn(name) >= 0) ?? '';
  return ['environments', asking, 'after', 'verify', indexIn(asking)];
}

function whyUnrepeatable(ports: Pick<Ports, 'registry'>, line: ActiveLine): string | undefined {
  const { action, command } = opOf(ports, line);
  if (command) return command.of(line.params).repeatable ? undefined : 'it lacks `repeatable: true`';
  return action ? undefined : `it is a \`${line.adapter}.${line.op}\` line`;
}
