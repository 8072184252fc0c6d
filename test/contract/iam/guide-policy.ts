import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { apiId } from '../../../infra/local/iam/call.ts';
import type { Grant } from '../../../infra/local/iam/grant.ts';
import { account, region } from '../../../infra/local/template/endpoints.ts';

interface Statement {
  readonly Action: string | readonly string[];
  readonly Resource: string | readonly string[];
  readonly Condition?: Grant['condition'];
}

/** Reads the policy under a reference page's heading as the grants of `entry`, and substitutes its uppercase placeholders. */
export function grantsUnder(
  file: string,
  heading: string,
  entry: string,
  outputs: Readonly<Record<string, string>>,
): Grant[] {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/reference', file), 'utf8');
  const [, text] = new RegExp(`## ${heading}\\n[\\s\\S]*?\`\`\`json\\n([\\s\\S]*?)\`\`\``).exec(page) ?? [];
  const names = {
    TABLE: String(outputs['TableName']),
    BUCKET: String(outputs['BucketName']),
    API_ID: apiId,
    STACK: 'Lockkeeper',
    PREFIX: 'lockkeeper',
    REGION: region,
    ACCOUNT: account,
  };
  const filled = Object.entries(names).reduce(
    (json, [word, name]) => json.replaceAll(new RegExp(`\\b${word}\\b`, 'g'), name),
    String(text),
  );
  return (JSON.parse(filled) as { Statement: Statement[] }).Statement.flatMap(({ Action, Resource, Condition = {} }) =>
    [Action]
      .flat()
      .flatMap((action) =>
        [Resource]
          .flat()
          .map((resource) => ({ entry, effect: 'Allow' as const, action, resource, condition: listed(Condition) })),
      ),
  );
}

/** A condition's single value stands for a list of one. */
const listed = (condition: Grant['condition']): Grant['condition'] =>
  Object.fromEntries(
    Object.entries(condition).map(([operator, tests]) => [
      operator,
      Object.fromEntries(Object.entries(tests).map(([key, values]) => [key, [values].flat()])),
    ]),
  );
