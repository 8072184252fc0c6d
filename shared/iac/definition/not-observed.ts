import { driftRecord } from '../../drift/format/drift-record.ts';
import { nodeOf } from '../../drift/format/placement.ts';
import type { Engine, Read, UnobservedReason } from '../../drift/format/record.ts';
import { versionFault } from '../values/version.ts';
import type { ToolRead, ToolReadResult } from './drift-reader.ts';

/** Returns a single not-observed record, for the requested address or the whole line. */
export function notObserved(
  request: ToolRead,
  of: { readonly engine: Engine; readonly read: Read },
  reason: UnobservedReason,
  detail: string,
): ToolReadResult {
  const { member, resource: address = member, context } = request;
  const place = address === member ? { node: null } : nodeOf({ member, address }, context.graph);
  const result = { observedAt: context.observedAt, status: 'not-observed', unobserved: { reason, detail } } as const;
  const record = driftRecord({ member, ...of, address, ...place, ...result });
  return { ...of, records: [record], notes: [], unread: detail };
}

/** Explains why the installed version is unusable, if it is. */
export function versionProblem({ line, minimumVersionOf }: ToolRead, found: string | undefined): string | undefined {
  const { tool, version } = line;
  const minimumVersion = minimumVersionOf(tool);
  switch (versionFault({ minimumVersion }, found, version)) {
    case undefined:
      return undefined;
    case 'wrong':
      return `The line pins ${tool} ${version}, but ${found} is on the PATH. Install the pinned version.`;
    case 'too-old':
      return `${tool} ${found} is too old. Install ${minimumVersion} or newer.`;
    case 'unknown':
      return `Cannot determine the version of ${tool} on the PATH. Install ${tool} ${version ?? `${minimumVersion} or newer`}.`;
  }
}

/** Explains why the program could not start, if it did not. */
export function launchProblem(tool: string, end: string): string | undefined {
  if (end === 'missing') return `${tool} is not installed, or not on the PATH: install it.`;
  return end === 'not-executable' ? `${tool} is on the PATH but is not executable. Check its permissions.` : undefined;
}
