import { directFetch } from '../../shared/http/node-request.ts';
import { proxySettings } from '../../shared/http/proxy-settings.ts';
import { publicFetch } from '../../shared/http/public-fetch.ts';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';
import type { ReceiverNetwork } from '../../shared/runtime/ports.ts';

/**
 * An installation reaches only public receivers. Like `SLACK_API_URL`, the function's variable `NOTIFY_API_URL` is for the emulator:
 * `https://<host>/<path>` then goes to `<NOTIFY_API_URL>/<host>/<path>`.
 */
export function createReceiverNetwork(environment: Environment): ReceiverNetwork {
  const standIn = environment['NOTIFY_API_URL'];
  if (!standIn) return { fetch: publicFetch(undefined, undefined, proxySettings(environment)) };
  const send = directFetch();
  return {
    fetch(input, init) {
      const { host, pathname, search } = new URL(input);
      return send(`${standIn}/${host}${pathname}${search}`, init);
    },
  };
}
