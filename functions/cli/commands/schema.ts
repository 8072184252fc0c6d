import { registry } from '../../../shared/adapters/registry.ts';
import { planJsonSchema } from '../../../shared/plan/json-schema.ts';
import { policyJsonSchema } from '../../../shared/policy/json-schema.ts';
import type { CommandResult } from '../../queries/result.ts';
import { schemaText } from '../init/create-files.ts';
import type { Input } from '../model/input.ts';

export function schemaCommand({ schemaOf }: Input<never, 'schemaOf'>): CommandResult {
  const schema = schemaOf === 'policy' ? policyJsonSchema() : planJsonSchema(registry);
  return { exit: 0, document: { schema }, text: () => schemaText(schema), verbatim: true };
}
