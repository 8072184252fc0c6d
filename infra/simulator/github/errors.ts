import type { SimResponse } from '../kit/message.ts';

/** GitHub's error shape. */
export function githubError(status: number, message: string, more: Record<string, unknown> = {}): SimResponse {
  return {
    status,
    body: { message, ...more, documentation_url: 'https://docs.github.com/rest', status: String(status) },
  };
}

export const notFound = (): SimResponse => githubError(404, 'Not Found');

const maxBodyLength = 65_536;

/** Refuses the body of an issue or comment if it is too long. */
export function refuseLongBody(resource: string, body: string): SimResponse | undefined {
  if ([...body].length <= maxBodyLength) return undefined;
  return invalid(resource, 'body', 'unprocessable', `Body is too long (maximum is ${maxBodyLength} characters)`);
}

/** The 422 for a field that breaks a rule. */
export function invalid(resource: string, field: string, code: string, message?: string): SimResponse {
  return githubError(422, 'Validation Failed', {
    errors: [{ resource, field, code, ...(message === undefined ? {} : { message }) }],
  });
}
