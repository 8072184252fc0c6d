import type { Environment } from '../shared/platform/clients.ts';

/** Reads an environment variable set by the CloudFormation template. @throws Error if it is missing or empty. */
export function variable(environment: Environment, name: string): string {
  const value = environment[name];
  if (value !== undefined && value !== '') return value;
  throw new Error(`the variable ${name} is not set: the template sets it for every function that needs it`);
}
