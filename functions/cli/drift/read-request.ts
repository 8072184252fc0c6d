import { graphPositionOf } from '../../../shared/drift/format/address.ts';
import { ReadRefused } from '../../../shared/iac/definition/refused-read.ts';
import { listed, quoted } from '../../../shared/text/quoted.ts';
import type { DriftInput } from '../model/input.ts';

type PlanRead = 'live-read' | 'state';

export interface ReadRequest {
  readonly read: PlanRead;
  /** Limits the read to one line or resource. */
  readonly resource?: string;
  /** The line that `resource` belongs to. */
  readonly line?: string;
}

/** @throws ReadRefused for unsupported flags or an invalid address. */
export function parseReadRequest(flags: Pick<DriftInput, 'read' | 'resource' | 'components'>): ReadRequest {
  const { read = 'live-read', resource, components } = flags;
  if (components)
    throw new ReadRefused('read-unsupported', '--components is not supported for plan lines. Remove the flag.');
  if (read !== 'live-read' && read !== 'state')
    throw new ReadRefused(
      'read-unsupported',
      `--read ${read} is not supported for plan lines. Use live-read or state.`,
    );
  if (resource === undefined) return { read };
  const line = lineOfAddress(resource);
  if (line === undefined || line.includes('/'))
    throw new ReadRefused(
      'resource-unsupported',
      `${quoted(resource)} is not a valid address. Pass a line id, or a resource address such as 'web["key"]'.`,
    );
  return { read, resource, line };
}

/**
 * Defaults `env` to the plan's only environment. With several, the user must choose: a clean read of the wrong one
 * would mislead. A simulated read vouches for nothing, and a pull request has a preview, so both default to `preview` like other commands.
 * @throws ReadRefused
 */
export function withEnvironment(
  input: DriftInput,
  environment: Readonly<Record<string, string | undefined>>,
  declared: readonly string[] = [],
): DriftInput {
  if (input.env !== undefined || environment['LOCKKEEPER_CTX_ENV']) return input;
  if ((input.sim || input.pr !== undefined) && declared.includes('preview')) return { ...input, env: 'preview' };
  const [only, ...more] = declared;
  if (more.length > 0)
    throw new ReadRefused(
      'env-required',
      `The plan has several environments: ${listed(declared)}. Select one with --env.`,
    );
  return only === undefined ? input : { ...input, env: only };
}

/** @throws ReadRefused for an address whose line the plan does not have in this environment. */
export function assertKnownLine({ line, resource = '' }: ReadRequest, lines: readonly { readonly id: string }[]): void {
  if (line === undefined || lines.some(({ id }) => id === line)) return;
  const message = `${quoted(resource)} matches no line in this environment. Available lines: ${listed([...new Set(lines.map(({ id }) => id))])}.`;
  throw new ReadRefused('resource-unsupported', message);
}

/** Returns `web` for `web["key"]`. */
export function lineOfAddress(address: string): string | undefined {
  const place = graphPositionOf(address);
  return place?.instanceOf ?? place?.node;
}
