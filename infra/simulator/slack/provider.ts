import type { SimulatedProvider } from '../kit/provider.ts';
import { refuseSlack, slackRefusal, slackRoutes } from './routes.ts';
import { demoSlack, type SlackState } from './state.ts';

export const slack = {
  prefix: '/api',
  seed: demoSlack,
  routes: slackRoutes,
  error: (status, _message, code = 'internal_error') => ({ ...slackRefusal(code), status }),
  refuse: refuseSlack,
} satisfies SimulatedProvider<SlackState>;
