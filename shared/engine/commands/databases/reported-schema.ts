import type { ToolRecord } from '../../../model/iac/tool-record.ts';
import type { ToolOutcome } from '../../../model/iac/tool-work.ts';
import type { SchemaRecord } from '../../../model/schema/difference.ts';
import type { Redactor } from '../../../redact/redactor.ts';

/** What a job says that its command did to the database. The worker knows more secrets than the job, so it masks again. */
export function reportedSchema(
  outcome: ToolOutcome | undefined,
  record: ToolRecord | undefined,
  redactor: Redactor,
): SchemaRecord | undefined {
  const schema = outcome && 'schema' in outcome ? outcome.schema : undefined;
  if (!schema) return undefined;
  if (schema.is === 'unread') return { ...schema, why: redactor.mask(schema.why) };
  // The difference would lack what the first job dropped.
  // mutation-point: difference.after-crash
  if (record?.after?.crashed) return { is: 'unread', why: 'an earlier job crashed, and may have made changes' };
  // mutation-point: difference.mask
  const changes = schema.changes.map((change) => ({
    ...change,
    name: redactor.mask(change.name),
    ...('from' in change && { from: redactor.mask(change.from) }),
    ...('to' in change && { to: redactor.mask(change.to) }),
  }));
  return { ...schema, changes };
}
