import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { tryParseObject } from '../../shared/json/json-value.ts';
import type { Table } from '../../shared/ports/table.ts';
import { hadListedName } from '../../shared/store/repositories/known-repository.ts';
import type { AllowList } from '../runtime/allow-list.ts';
import { type FinishedCheck, parseFinishedCheck } from './finished-check.ts';
import { type ParsedEvent, parseEvent } from './parse-event.ts';
import { isSignedBy } from './signature.ts';

/** The most that Lambda accepts. A push lists its files and can be larger; the sweep then finds its commit. */
export const MAX_BODY_BYTES = 6 * 1024 * 1024;

export interface AdmissionRules {
  readonly secret: () => Promise<string>;
  readonly allows: AllowList;
  readonly table: Pick<Table, 'get'>;
}

/** `reason` is fixed text, so it is safe to log and return. */
export type Admission =
  | { readonly admitted: true; readonly delivery: string; readonly happening: ParsedEvent }
  | { readonly admitted: true; readonly check: FinishedCheck }
  | { readonly admitted: false; readonly status: 200 | 204 | 400 | 401 | 403 | 413; readonly reason: string };

const refused = (status: Exclude<Admission, { admitted: true }>['status'], reason: string): Admission => ({
  admitted: false,
  status,
  reason,
});

/** Validates a delivery. The signature is verified before the body is parsed. */
export async function admit(event: APIGatewayProxyEventV2, rules: AdmissionRules): Promise<Admission> {
  if (bodyBytes(event) > MAX_BODY_BYTES) return refused(413, 'the body is too large');

  const bytes = Buffer.from(event.body ?? '', event.isBase64Encoded ? 'base64' : 'utf8');
  if (!isSignedBy(await rules.secret(), bytes, event.headers['x-hub-signature-256']))
    return refused(401, 'the signature does not match: check that GitHub and Lockkeeper use the same webhook secret');

  const payload = tryParseObject(bytes.toString('utf8'));
  if (payload === undefined)
    return refused(400, 'the body is not a JSON object: set the webhook’s content type to application/json');

  const name = event.headers['x-github-event'] ?? '';
  if (name === 'ping') return refused(200, 'pong');
  const check = parseFinishedCheck(name, payload);
  if (check) return { admitted: true, check };
  const happening = parseEvent(name, payload);
  if (happening === 'nothing') return refused(204, 'the event requires no action');

  const delivery = event.headers['x-github-delivery'] ?? '';
  if (happening === undefined || !/^[\w-]{1,128}$/.test(delivery))
    return refused(400, 'the payload does not match GitHub’s documented format');

  // The controller decides again, with the name and id that GitHub confirms.
  const { repository } = happening;
  if (!rules.allows(repository) && !(await hadListedName(rules.table, rules.allows, repository)))
    return refused(403, 'the repository is not on the allow-list: add it to REPOSITORIES');
  return { admitted: true, delivery, happening };
}

/** Size of the raw body, found without decoding it. */
const bodyBytes = ({ body = '', isBase64Encoded }: APIGatewayProxyEventV2): number =>
  Buffer.byteLength(body, isBase64Encoded ? 'base64' : 'utf8');
