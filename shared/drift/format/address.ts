/** Parses Terraform-style addresses such as `module.app[0].aws_eip.pool["a.b"]` and Lockkeeper's own `web-env["env:NAME"]`. */

/** One segment of an address: `pool["a.b"]` has the name `pool` and the key `["a.b"]`. */
interface Step {
  readonly name: string;
  readonly key: string;
}

const stepForm = /([^.[\]"]+)((?:\[(?:-?\d+|"(?:[^"\\]|\\.)*")\])?)(\.|$)/gy;

/** Returns undefined for an invalid address. */
function parseSteps(address: string): Step[] | undefined {
  const steps: Step[] = [];
  let end = 0;
  for (const match of address.matchAll(stepForm)) {
    end = match.index + match[0].length;
    steps.push({ name: match[1] ?? '', key: match[2] ?? '' });
    if (match[3] === '') return end === address.length ? steps : undefined;
  }
  return undefined;
}

/** Whether `address` is `block` or one of its instances. A module call or a block without a key stands for every key. */
export function isInstanceOf(address: string, block: string): boolean {
  const [steps, wanted] = [parseSteps(address), parseSteps(block)];
  if (!steps || steps.length !== wanted?.length) return address === block;
  return wanted.every(({ name, key }, at) => name === steps[at]?.name && (key === '' || key === steps[at]?.key));
}

/** A graph node relative to its member's root. `instanceOf` names the block if the node is a keyed instance. */
export interface GraphPosition {
  readonly node: string;
  readonly instanceOf?: string;
}

/**
 * Maps an address to a graph node with one segment per module call and one for the block. The block node is the same path without instance
 * keys.
 * @returns undefined for an invalid address.
 */
export function graphPositionOf(address: string): GraphPosition | undefined {
  const steps = parseSteps(address);
  if (steps === undefined) return undefined;
  const segments: Step[] = [];
  let at = 0;
  for (; steps[at]?.name === 'module' && steps[at]?.key === '' && steps[at + 1] !== undefined; at += 2) {
    const call = steps[at + 1];
    segments.push({ name: `module.${call?.name}`, key: call?.key ?? '' });
  }
  const block = steps.slice(at);
  if (block.length === 0 || block.slice(0, -1).some(({ key }) => key !== '')) return undefined;
  segments.push({ name: block.map(({ name }) => name).join('.'), key: block.at(-1)?.key ?? '' });
  const node = segments.map(({ name, key }) => name + key).join('/');
  const blockNode = segments.map(({ name }) => name).join('/');
  return node === blockNode ? { node } : { node, instanceOf: blockNode };
}

/** The address of a line's resource: the line name, with the resource key as instance key. */
export const resourceAddress = (line: string, key: string): string => `${line}[${JSON.stringify(key)}]`;
