/**
 * AWS list prices in US dollars per request, without the free tier. Update `asOf` with the figures.
 * Each DynamoDB request counts as one unit, because the demo's items are small. SQS includes the fair queue surcharge. Step Functions charges
 * only for transitions. Lambda duration and CodeBuild minutes depend on the machine and are not counted.
 */
export const prices = {
  asOf: '2026-03',
  region: 'us-east-1',
  tableWrite: 0.625e-6,
  tableRead: 0.125e-6,
  objectPut: 5e-6,
  objectGet: 0.4e-6,
  queue: 0.5e-6,
  secret: 5e-6,
  event: 1e-6,
  invocation: 0.2e-6,
  webhook: 1e-6,
  transition: 25e-6,
} as const;

export type Kind = Exclude<keyof typeof prices, 'asOf' | 'region'>;
