import { errorsFirst } from '../../../../shared/iac/values/errors-first.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { Diagnostic, ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import type { ToolDiagnostic } from './events.ts';

/** Maps Terraform and OpenTofu error summaries, stable since 1.5, to diagnostic kinds. Unknown summaries map to `failed`. */
const kinds: readonly (readonly [RegExp, string])[] = [
  [/^Error acquiring the state lock/, 'locked'],
  [/^Saved plan is stale/, 'stale-plan'],
  [
    /^(?:Error|Failed to) (?:loading|load|refreshing|reading|get|getting|persist|save|saving) .*state|^Failed to (?:load|save|persist)|errored\.tfstate/i,
    'state',
  ],
  [
    /^Inconsistent dependency lock file|^Failed to (?:query available provider packages|install provider)|^Missing required provider/,
    'provider-missing',
  ],
  [
    /^Unreadable module|^Failed to download module|^Module not |^Error accessing remote module|^Unresolvable module/,
    'module',
  ],
  [/^Backend |^Failed to get existing workspaces/, 'backend'],
  [/^No valid credential sources|\b(?:ExpiredToken|InvalidClientTokenId)\b/, 'credentials'],
  [/\b(?:AccessDenied|UnauthorizedOperation|AuthorizationFailed)/, 'permission'],
  [/AlreadyExists|AlreadyOwnedByYou|ResourceExistsException|\.Duplicate\b|\balready exists\b/, 'already-exists'],
  [/provisioner error$/, 'provisioner'],
  [/^Instance cannot be destroyed/, 'prevented-by-configuration'],
  [
    /(?:precondition|postcondition|check block assertion|Check block assertion) failed$|^Invalid value for variable/,
    'condition',
  ],
  [/^Provider produced|^Plugin did not respond|^Request cancelled|^Failed to instantiate provider/, 'provider'],
  [
    /^No value for required variable|^Unsupported |^Missing |^Invalid |^Reference to undeclared|^Duplicate |^Argument or block|^Incorrect |^Unknown variable|^Error in function call|^Unclosed |^Unterminated |^Call to unknown|^Cycle:|^Variables not allowed|^Attribute redefined|^Insufficient |^Too many |^Not enough |^Conflicting |^Output refers to|^Self-referential|^Extra|^Inconsistent conditional/,
    'configuration',
  ],
];

/** Summaries that are fixed text. Any other may come from a provider and quote a value. */
const titles: ReadonlySet<string> = new Set([
  'Argument or block definition required',
  'Call to unknown function',
  'Error in function call',
  'Failed to download module',
  'Inconsistent dependency lock file',
  'Incorrect attribute value type',
  'Invalid count argument',
  'Invalid expression',
  'Invalid for_each argument',
  'Invalid function argument',
  'Invalid index',
  'Invalid reference',
  'Invalid resource type',
  'Invalid value for input variable',
  'Invalid value for variable',
  'Mismatch between input and plan variable value',
  'Missing required argument',
  'No value for required variable',
  'Output refers to sensitive values',
  'Reference to undeclared input variable',
  'Reference to undeclared local value',
  'Reference to undeclared module',
  'Reference to undeclared resource',
  'Too many command line arguments',
  'Unclosed configuration block',
  'Unreadable module directory',
  'Unsupported Terraform Core version',
  'Unsupported argument',
  'Unsupported attribute',
  'Unsupported block type',
  'Variables not allowed',
]);

/** The public part of a diagnostic: its kind and where it is. Its text stays in the tool output. */
function diagnosticOf({ summary, detail: _detail, ...rest }: ToolDiagnostic): Diagnostic {
  const kind = kinds.find(([pattern]) => pattern.test(summary))?.[1] ?? 'failed';
  return { ...rest, kind, ...(titles.has(summary) ? { title: summary } : {}) };
}

export const diagnosticText = ({ severity, summary, detail, address, file, line }: ToolDiagnostic): string =>
  [
    `${severity}: ${summary}`,
    ...(address === undefined ? [] : [`  with ${address}`]),
    ...(file === undefined ? [] : [`  on ${file} line ${line}`]),
    detail,
  ].join('\n');

export const summarizeDiagnostics = (diagnostics: readonly ToolDiagnostic[]): Diagnostic[] =>
  errorsFirst(diagnostics).map(diagnosticOf);

/** Returns the holder of the state lock. A lock error without a "Lock Info" block means that the lock request itself failed, and yields undefined. */
export function parseLockHolder(diagnostics: readonly ToolDiagnostic[]): ToolFailure['lock'] | undefined {
  const text = diagnostics.find(
    ({ summary, detail }) => summary.startsWith('Error acquiring the state lock') && /^Lock Info:/m.test(detail),
  )?.detail;
  if (text === undefined) return undefined;
  const field = (name: string): string | undefined =>
    new RegExp(`^[ \\t]*${name}:[ \\t]*(\\S.*)$`, 'm').exec(text)?.[1]?.trim().slice(0, 200);
  // Terraform's http backend prints the caller's own lock record. Only the id in its message is the holder's.
  const held = /HTTP remote state already locked:\s+ID=(\S{1,200})/.exec(text)?.[1];
  if (held !== undefined && held !== field('ID')) return { id: held };
  const operation = field('Operation')
    ?.replace(/^OperationType/, '')
    .toLowerCase();
  return definedFields({ who: field('Who'), since: parseGoTime(field('Created')), id: field('ID'), operation });
}

/** Parses Go's time format, such as `2026-11-30 20:13:33.162355 +0000 UTC`. */
function parseGoTime(created: string | undefined): string | undefined {
  const parts = /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)(?:\.(\d{1,9}))? \+0000 UTC$/.exec(created ?? '');
  return parts === null ? undefined : `${parts[1]}T${parts[2]}.${(parts[3] ?? '').padEnd(3, '0').slice(0, 3)}Z`;
}

export const isStale = (diagnostics: readonly ToolDiagnostic[]): boolean =>
  diagnostics.some(({ summary }) => /^Saved plan (?:is stale|does not match the given state)/.test(summary));
