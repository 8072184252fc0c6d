import type { LocalStackOptions } from '../../../../../infra/local/stack.ts';

/** The Lambda handlers, loaded on first invocation. They come from the CLI's bundle so that they share one copy of the AWS SDK. */
export const handlers: LocalStackOptions['handlers'] = {
  'github-webhook': async () => (await import('../../../../github-webhook/handler.ts')).handler,
  'slack-interaction': async () => (await import('../../../../slack-interaction/handler.ts')).handler,
  'cli-api': async () => (await import('../../../../cli-api/handler.ts')).handler,
  'run-controller': async () => (await import('../../../../run-controller/handler.ts')).handler,
  'line-worker': async () => (await import('../../../../line-worker/handler.ts')).handler,
  'dead-letter': async () => (await import('../../../../dead-letter/handler.ts')).handler,
  schedule: async () => (await import('../../../../schedule/handler.ts')).handler,
};
