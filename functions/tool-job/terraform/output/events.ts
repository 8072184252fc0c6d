import { stripVTControlCharacters } from 'node:util';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import { isMap, type Json, tryParseJson } from '../../../../shared/json/json-value.ts';
import type { StackAction } from '../../../../shared/model/iac/tool-work.ts';

/** A raw diagnostic from the tool. Its text may contain secrets. */
export interface ToolDiagnostic {
  readonly severity: 'error' | 'warning';
  readonly summary: string;
  readonly detail: string;
  readonly address?: string;
  /** The attribute that an object lacks, or the variable that has no value. */
  readonly path?: string;
  /** Relative to the folder that the tool ran in. */
  readonly file?: string;
  readonly line?: number;
}

/** A relevant line of Terraform's machine-readable UI output (format 1.x). */
export type ToolEvent =
  | { readonly event: 'diagnostic'; readonly diagnostic: ToolDiagnostic }
  | { readonly event: 'begun' | 'done' | 'broken'; readonly address: string; readonly action: StackAction }
  /** Progress whose text holds no value. `changes`: the plan changes something, or found something changed. */
  | { readonly event: 'progress'; readonly message: string; readonly changes: boolean }
  /** A line that a provisioner printed. */
  | { readonly event: 'printed'; readonly address: string; readonly line: string }
  | { readonly event: 'provisioned'; readonly address: string; readonly message: string }
  | { readonly event: 'message'; readonly message: string };

/** Returns undefined for lines that are not JSON events, such as plain text from a provider. */
export function parseEvent(line: string): ToolEvent | undefined {
  const value = line.startsWith('{') ? (tryParseJson(line) as Json | undefined) : undefined;
  if (!isMap(value)) return undefined;
  const type = textOf(value, 'type');
  if (type === 'diagnostic') return parseDiagnostic(value);
  const step = type === undefined ? undefined : steps[type];
  const message = textOf(value, '@message') ?? '';
  return (
    (step === undefined ? parseProgress(type, message, value) : parseStep(step, value)) ?? { event: 'message', message }
  );
}

function parseProgress(type: string | undefined, message: string, value: Json): ToolEvent | undefined {
  switch (type) {
    case 'version':
    case 'change_summary':
    case 'apply_progress':
      return { event: 'progress', message, changes: false };
    case 'planned_change':
    case 'resource_drift':
      return { event: 'progress', message, changes: true };
    case 'refresh_start':
    case 'refresh_complete':
      // An id can hold a secret.
      return { event: 'progress', message: message.replace(/ \[\w+=.*$/s, ''), changes: false };
    case 'provision_progress': {
      const [address, line] = [textOf(value, 'hook', 'resource', 'addr'), textOf(value, 'hook', 'output')];
      return address === undefined || line === undefined ? undefined : { event: 'printed', address, line };
    }
    case 'provision_complete':
    case 'provision_errored': {
      const address = textOf(value, 'hook', 'resource', 'addr');
      return address === undefined ? undefined : { event: 'provisioned', address, message };
    }
    case 'outputs': {
      const outputs = valueAt(value, ['outputs']);
      const changes = !isMap(outputs) || Object.values(outputs).some((output) => textOf(output, 'action') !== 'noop');
      return { event: 'progress', message, changes };
    }
    default:
      return undefined;
  }
}

const steps: Readonly<Record<string, 'begun' | 'done' | 'broken'>> = {
  apply_start: 'begun',
  apply_complete: 'done',
  apply_errored: 'broken',
};

const actions: Readonly<Record<string, StackAction>> = {
  create: 'create',
  read: 'read',
  update: 'update',
  delete: 'delete',
  import: 'import',
  forget: 'forget',
};

function parseStep(event: 'begun' | 'done' | 'broken', value: Json): ToolEvent | undefined {
  const [address, named] = [textOf(value, 'hook', 'resource', 'addr'), textOf(value, 'hook', 'action')];
  const action = named === undefined ? undefined : actions[named];
  return address === undefined || action === undefined ? undefined : { event, address, action };
}

function parseDiagnostic(value: Json): ToolEvent | undefined {
  const diagnostic = valueAt(value, ['diagnostic']);
  const address = textOf(diagnostic, 'address') || blockAddress(textOf(diagnostic, 'snippet', 'context'));
  const detail = textOf(diagnostic, 'detail') ?? '';
  const [file, line] = [valueAt(diagnostic, ['range', 'filename']), valueAt(diagnostic, ['range', 'start', 'line'])];
  return {
    event: 'diagnostic',
    diagnostic: {
      severity: textOf(diagnostic, 'severity') === 'warning' ? 'warning' : 'error',
      summary: textOf(diagnostic, 'summary') ?? '',
      detail,
      ...definedFields({ address, path: missingName(detail) }),
      ...(typeof file === 'string' && typeof line === 'number' ? { file, line } : {}),
    },
  };
}

/** An error in an expression has no address, but names its block, as `resource "aws_vpc" "main"`. */
function blockAddress(context = ''): string | undefined {
  const words = /^(resource|data|module|output) "([\w-]+)"(?: "([\w-]+)")?$/.exec(context)?.slice(1);
  return words?.filter((word, at) => word !== undefined && (at > 0 || word !== 'resource')).join('.');
}

/** The name is written in the code, so it is no value. */
const missingName = (detail: string): string | undefined =>
  /(?:This object does not have an attribute named|The root module input variable) "([\w-]{1,200})"/.exec(detail)?.[1];

const terragruntPrefix = /^\d\d:\d\d:\d\d\.\d{3} (?:ERROR {2}|STDERR )(?:\[[^\]\n]*\] )?(?:(?:tofu|terraform): )?/gm;

/** The errors in the plain text of a command that has no JSON output, such as `init`. */
export function diagnosticsInText(text: string): ToolDiagnostic[] {
  const blocks = stripVTControlCharacters(text)
    .replace(terragruntPrefix, '')
    .replace(/^[│╷╵] ?/gm, '')
    .split(/^Error: /m);
  return blocks.slice(1).map((block) => {
    const [summary = '', ...rest] = block.split('\n');
    const detail = rest.join('\n').split(/^Warning: /m)[0] ?? '';
    const [, file, line] =
      /^ +on (\S.{0,500}?) line (\d{1,9})[,:]/m.exec(detail) ??
      /[\s("]([\w./-]{1,500}\.(?:tf|tofu|hcl)):(\d{1,9})\b/.exec(detail) ??
      [];
    return {
      severity: 'error',
      summary: summary.trim(),
      detail,
      ...definedFields({ path: missingName(detail) }),
      ...(file === undefined ? {} : { file, line: Number(line) }),
    };
  });
}

function textOf(value: Json | undefined, ...path: string[]): string | undefined {
  const text = valueAt(value, path);
  return typeof text === 'string' ? text : undefined;
}
