import type { SimResponse } from '../kit/message.ts';

export const netlifyError = (status: number, message: string): SimResponse => ({
  status,
  body: { code: status, message },
});
export const notFound = netlifyError(404, 'Not Found');
