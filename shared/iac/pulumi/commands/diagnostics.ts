import { urnParts } from '../../../drift/format/urn.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Diagnostic, ToolFailure, ToolFailureCause } from '../../../model/iac/tool-work.ts';
import { isoTime } from '../../../time/timestamps.ts';
import { errorsFirst } from '../../values/errors-first.ts';
import { noSuchStackExitCode } from './arguments.ts';
import { rootType } from './change.ts';
import type { PulumiMessage } from './event.ts';

/**
 * Classifies errors by phrases that are stable across Pulumi versions. Only the kind, resource and property path are published, because a plan
 * violation prints values, including old secrets that Lockkeeper no longer knows.
 */
const kinds: readonly (readonly [kind: string, words: RegExp])[] = [
  ['violates-plan', /\bviolates plan\b|\bis not allowed by the plan\b/],
  ['expected-change-not-seen', /\bexpected resource operations for .+ but none were seen/s],
  ['wrong-passphrase', /\bincorrect passphrase\b/],
  ['no-passphrase', /\bpassphrase must be set with\b/],
  ['not-logged-in', /\b(?:PULUMI_ACCESS_TOKEN must be set|not logged in|invalid access token)\b/i],
  ['no-stack', /\bno stack named\b/],
  ['no-project', /\bno Pulumi\.yaml project file\b/],
  ['locked', /\bthe stack is currently locked by\b|\bAnother update is currently in progress\b/],
  ['pending-operations', /\bpending operations\b/i],
  ['protected', /\bcannot be deleted\sbecause it is protected\b|\bmarked for protection\b/],
  ['no-plugin', /\bno (?:resource|language|analyzer) plugin\b/],
  ['missing-configuration', /\bmissing required configuration (?:variable|key)\b/i],
  ['runtime-missing', /\bexecutable file not found\b|\bcould not find \S+ on the \$PATH/],
  [
    'dependency',
    /\binstalling dependencies\b|\bnpm (?:ERR!|error)|\bCannot find module\b|\bModuleNotFoundError\b|\bSDK has not been installed\b/,
  ],
  ['compile', /\berror (?:TS|CS)\d+|\bSyntaxError\b|\berror in compiling\b/],
  ['program', /\bunhandled (?:exception|error)\b|\bmost recent call last\b/],
  ['configuration', /\bon \S+\.yaml line \d|\bcould not (?:unmarshal|validate)\b/],
];

/** Unrecognized messages map to `failed`. */
const kindOf = (text: string): string => kinds.find(([, pattern]) => pattern.test(text))?.[0] ?? 'failed';

/** Returns the publishable diagnostics without duplicates, errors first. */
export function diagnosticsOf(
  messages: readonly PulumiMessage[],
  positionIn?: (text: string) => Pick<Diagnostic, 'file' | 'line'>,
): Diagnostic[] {
  const all = errorsFirst(messages).map(
    ({ severity, urn, message }): Diagnostic => ({
      severity: severity === 'error' ? 'error' : 'warning',
      kind: kindOf(message),
      ...definedFields({ address: addressIn(urn, message), path: pathIn(message) }),
      ...positionIn?.(message),
    }),
  );
  // After a resource's error, Pulumi also complains of each planned step that it did not reach.
  const causes = all.some(isResourceError) ? all.filter(({ kind }) => kind !== 'expected-change-not-seen') : all;
  return [...new Map(causes.map((diagnostic) => [JSON.stringify(diagnostic), diagnostic])).values()];
}

const isResourceError = ({ severity, kind, address }: Diagnostic): boolean =>
  severity === 'error' &&
  kind !== 'expected-change-not-seen' &&
  address !== undefined &&
  urnParts(address)?.type !== rootType;

/** Fallback for a failure without an error event. */
export function diagnosticOfExit(exit: number | null, stderr: string): Diagnostic {
  return { severity: 'error', kind: exit === noSuchStackExitCode ? 'no-stack' : kindOf(stderr) };
}

const addressIn = (urn: string | undefined, message: string): string | undefined => {
  const named = urn ?? /\bresource (urn:pulumi:\S+) violates plan\b/.exec(message)?.[1];
  return named !== undefined && urnParts(named) !== undefined && named.length <= 2048 && !/\p{Cc}/u.test(named)
    ? named
    : undefined;
};

/** Extracts only the first property of a plan violation, because the text after it contains values. */
const pathIn = (message: string): string | undefined =>
  /\bviolates plan: properties changed: [=+~-]{2}([\w$./:-]{1,200})\[/.exec(message)?.[1];

export function causeOf(diagnostics: readonly Diagnostic[], defaultCause: ToolFailureCause): ToolFailureCause {
  return diagnostics.some(({ severity, kind }) => severity === 'error' && kind === 'locked') ? 'busy' : defaultCause;
}

/** Parses the lock holder from a self-managed backend's error. Pulumi Cloud does not report one. */
export function parseLockHolder(text: string): ToolFailure['lock'] {
  const [, id, who, since] =
    /([\w-]+)\.json(?:\?\S*)?: created by (\S{1,200}) \(pid \d+\) at (\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d))/.exec(
      text,
    ) ?? [];
  if (who === undefined || since === undefined) return {};
  return { who, since: isoTime(since), ...(id === undefined ? {} : { id }) };
}
