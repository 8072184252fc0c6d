import { publicDiagnostic } from '../../diagnostics/public-diagnostic.ts';
import type { StackContext } from '../../stack/driver.ts';
import { summarizeDiagnostics } from './diagnostics.ts';
import type { ToolDiagnostic } from './events.ts';

const maxListed = 3;

/** A failed `check` block does not stop the tool. Its `error_message` can hold values, so the warning gives only its position. */
export function warnOfFailedChecks({ work, log, warn }: StackContext, diagnostics: readonly ToolDiagnostic[]): void {
  const failed = summarizeDiagnostics(diagnostics.filter(({ summary }) => summary === 'Check block assertion failed'));
  if (failed.length === 0) return;
  const places = [
    ...new Set(
      failed
        .map((diagnostic) => publicDiagnostic(diagnostic, work.root.path, log))
        .map(({ file, line }) => (file ? `${file}:${line}` : work.root.path)),
    ),
  ];
  const more = places.length > maxListed ? ` and ${places.length - maxListed} more` : '';
  warn({
    code: 'TOOL_WARNING',
    message: `Check block assertion failed at ${places.slice(0, maxListed).join(', ')}${more}. Its message is in the tool output.`,
  });
}
