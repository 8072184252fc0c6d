import type { Environment } from '../../shared/platform/aws/aws-clients.ts';

/** Reads an environment variable set by the CloudFormation template. @throws Error if it is missing or empty. */
export function requireVariable(environment: Environment, name: string): string {
  const value = environment[name];
  if (value !== undefined && value !== '') return value;
  throw new Error(`environment variable ${name} is not set: redeploy the CloudFormation template`);
}
