/** The values of a plan's effects, with those of each attribute of its stacks' resources. */

import type { PlannedLine } from '../../model/approval/plan-document.ts';
import type { AttributeDigests } from '../../model/iac/tool-work.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readAttributeDigests } from '../../store/approvals/attribute-records.ts';
import { asVague, maxRefusedValues, writtenValues } from './refused-values.ts';

type BucketPorts = Pick<Ports, 'objects'>;

async function digestsOfStacks(ports: BucketPorts, lines: readonly PlannedLine[]): Promise<AttributeDigests[]> {
  const found = await Promise.all(lines.map(({ effects }) => readAttributeDigests(ports, effects)));
  return found.filter((one) => one !== undefined);
}

/** What a hold on these lines refuses. Leaves room for what their commit declares. */
export async function valuesToRefuse(ports: BucketPorts, lines: readonly PlannedLine[]): Promise<string[]> {
  const stacks = await digestsOfStacks(ports, lines);
  const attributes = [
    ...stacks.flatMap(({ changed }) => changed),
    ...stacks.flatMap(({ uncertain }) => uncertain.map(asVague)),
  ];
  return [...writtenValues(lines), ...attributes.slice(0, maxRefusedValues / 2)].slice(0, maxRefusedValues);
}

/** What these lines write, in each form that {@link valuesToRefuse} can have given it. */
export async function plannedValues(ports: BucketPorts, lines: readonly PlannedLine[]): Promise<string[]> {
  const stacks = await digestsOfStacks(ports, lines);
  const attributes = stacks.flatMap(({ changed, uncertain, displaced }) => [...changed, ...uncertain, ...displaced]);
  return [...writtenValues(lines), ...attributes, ...attributes.map(asVague)];
}

/**
 * The values that a message may call a repetition. A whole resource's fingerprint is the same for any value that is
 * known only after the apply, so a stack that has digests of its attributes is judged by those.
 */
export async function certainValues(
  ports: BucketPorts,
  lines: readonly PlannedLine[],
  values: ReadonlySet<string>,
): Promise<Set<string>> {
  const found = await Promise.all(lines.map(({ effects }) => readAttributeDigests(ports, effects)));
  const whole = writtenValues(lines.filter((_, at) => found[at] !== undefined));
  return new Set([...values].filter((value) => !whole.has(value)));
}
