import type { Step } from '../../../errors/advice.ts';
import type { Diagnostic } from '../../../model/iac/tool-work.ts';
import { foreignText } from '../../../text/foreign-text.ts';

const names: Readonly<Record<string, string>> = {
  failed: 'Error',
  'already-exists': 'Resource already exists',
  'expected-change-not-seen': 'Planned change not made',
  'missing-configuration': 'Missing configuration value',
  'no-passphrase': 'Missing passphrase',
  'no-plugin': 'Missing plugin',
  'no-project': 'Project not found',
  'no-stack': 'Stack not found',
  state: 'The backend could not read or write the state',
  'prevented-by-configuration': 'Blocked by prevent_destroy',
  'provider-missing': 'Provider not available',
  'runtime-missing': 'Language runtime or package manager not found',
  'violates-plan': 'Change outside the saved plan',
  condition: 'Condition failed',
  protected: 'Protected resource',
};

const mostNamed = 5;

/** One sentence per distinct error, as `Configuration error (Unsupported argument) at net/main.tf:3 in aws_vpc.main.` */
export function diagnosticSentences(diagnostics: readonly Diagnostic[]): string[] {
  const errors = diagnostics.filter(
    ({ severity, kind, address, file }) =>
      severity === 'error' && kind !== 'locked' && (kind !== 'failed' || address !== undefined || file !== undefined),
  );
  const all = [...new Set(errors.map(sentenceOf).map(foreignText))];
  return all.length > mostNamed ? [...all.slice(0, mostNamed), `And ${all.length - mostNamed} more.`] : all;
}

function sentenceOf({ kind, title, file, line, address, path }: Diagnostic): string {
  if (kind === 'not-recorded') return `The change to ${address} is not recorded.`;
  const spelled = `${kind.charAt(0).toUpperCase()}${kind.slice(1).replaceAll('-', ' ')}${kind.includes('-') ? '' : ' error'}`;
  const parts = [
    Object.hasOwn(names, kind) ? names[kind] : spelled,
    title && `(${title})`,
    file && `at ${file}${line ? `:${line}` : ''}`,
    address && `in ${address}`,
    path && `(property ${path})`,
  ];
  return `${parts.filter(Boolean).join(' ')}.`;
}

export const toolOutputStep = (run: string, line: string): Step => ({
  verb: 'output',
  run,
  line,
  to: 'read the tool’s output',
});
