import type { RenderedTemplate } from './package.ts';

const SECRET_DOLLARS = 0.4;

/** Idle cost of one resource in dollars a month: us-east-1 list prices of March 2026, without free tiers. */
const resourceTypes: Readonly<Record<string, readonly [label: string, dollars?: number]>> = {
  'AWS::Lambda::Function': ['Lambda functions'],
  'AWS::ApiGatewayV2::Api': ['public HTTP API'],
  'AWS::DynamoDB::Table': ['DynamoDB table'],
  'AWS::S3::Bucket': ['S3 bucket for receipts'],
  'AWS::StepFunctions::StateMachine': ['state machine'],
  'AWS::CodeBuild::Project': ['CodeBuild projects'],
  'AWS::IAM::Role': ['IAM roles'],
  // An estimate: five pollers, three requests a minute each, $0.50 a million.
  'AWS::SQS::Queue': ['SQS queues', 0.325],
  'AWS::SecretsManager::Secret': ['secrets', SECRET_DOLLARS],
  'AWS::CloudWatch::Alarm': ['alarms', 0.1],
  'AWS::Logs::MetricFilter': ['custom metrics', 0.3],
};

export interface Summary {
  readonly resources: readonly { readonly label: string; readonly count: number; readonly monthlyDollars: number }[];
  readonly monthlyDollars: number;
}

const toCents = (dollars: number): number => Math.round(dollars * 100) / 100;

/** Counts the template's resources and estimates their idle cost. */
export function summarize(template: Pick<RenderedTemplate, 'resources'>, planSecrets: number): Summary {
  const types = template.resources.map(({ Type }) => Type);
  const row = (count: number, label: string, dollars = 0): Summary['resources'][number] => ({
    label,
    count,
    monthlyDollars: toCents(count * dollars),
  });
  const resources = [
    ...Object.entries(resourceTypes).map(([type, price]) => row(types.filter((one) => one === type).length, ...price)),
    row(planSecrets, 'secrets for your plans', SECRET_DOLLARS),
    row(types.filter((type) => !resourceTypes[type]).length, 'log groups, routes, schedules and policies'),
  ].filter(({ count }) => count > 0);
  return { resources, monthlyDollars: toCents(resources.reduce((sum, { monthlyDollars }) => sum + monthlyDollars, 0)) };
}

export const consoleChangeText = (isAdded: boolean): string =>
  isAdded
    ? `The console adds a function, a public HTTP API and a secret. While idle, only the secret costs: $${SECRET_DOLLARS.toFixed(2)} a month.`
    : 'Removing the console deletes its address and its secret. Links to it stop working, even if you add it again.';

export function summaryText({ resources, monthlyDollars }: Summary): string {
  // `label` is in the JSON output, so it stays singular.
  const labelOf = ({ label, count }: Summary['resources'][number]): string =>
    count > 1 ? label.replace(/API$/, 'APIs') : label;
  const rows = resources.map((row) =>
    `${String(row.count).padStart(4)} ${labelOf(row).padEnd(26)}${row.monthlyDollars ? `$${row.monthlyDollars.toFixed(2)}` : ''}`.trimEnd(),
  );
  const total = `About $${monthlyDollars.toFixed(2)} a month at us-east-1 list prices, plus requests, storage and CodeBuild minutes.`;
  return [...rows, total].join('\n');
}
