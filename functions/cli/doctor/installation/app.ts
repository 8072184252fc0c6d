import { LockkeeperError } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import {
  type AppDescription,
  type GithubApp,
  type HookDescription,
  type Installation,
  maxDeliveriesRead,
} from '../../../../shared/platform/github/client/app.ts';
import {
  appEvents,
  appPermissions,
  covers,
  organizationPermissions,
} from '../../../../shared/platform/github/client/app-permissions.ts';
import type { Delivery } from '../../../../shared/ports/code-host.ts';
import { formatUtc } from '../../../../shared/time/timestamps.ts';
import { type Finding, failure, passed, warning } from '../report.ts';
import { entriesOf } from './cloudformation.ts';
import { deploymentFindings } from './github-deployments.ts';

const settings = 'the GitHub App’s settings';

/** `list` is the repository allow-list. */
export interface AppExpectations {
  readonly webhookUrl: string;
  readonly list: string;
  /** Epoch ms. */
  readonly now: number;
  readonly policy?: Policy | undefined;
}

const DAY_MS = 86_400_000;

/** Checks the GitHub App's credentials, permissions, events, webhook, installations and recent deliveries. */
export async function appFindings(
  app: GithubApp,
  { webhookUrl, list, now, policy }: AppExpectations,
): Promise<Finding[]> {
  let known: AppDescription;
  try {
    known = await app.describe();
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const remedy = `Generate a new private key in ${settings} and put it into the secret, with the App’s id.`;
    return [failure('GitHub App', 'GitHub rejected the App id or private key', remedy)];
  }
  const installations = await app.installations();
  return [
    passed('GitHub App', `authenticated as ${known.slug}`),
    permissionFinding(known),
    eventFinding(known),
    hookFinding(await app.hook(), webhookUrl),
    ...installationFindings(installations, known, list),
    ...optionalAccess.flatMap((access) => optionalFindings(access, known, installations)),
    ...deploymentFindings(policy, known, installations),
    deliveryFinding(await app.deliveriesSince(now - DAY_MS)),
  ];
}

const isRefusal = (error: unknown): boolean =>
  error instanceof LockkeeperError && ['PROVIDER_AUTH', 'PROVIDER_NOT_FOUND', 'CODE_HOST'].includes(error.code);

/** A permission and its event, with their names in the App's settings. */
interface OptionalAccess {
  readonly permission: string;
  readonly event: string;
  readonly labels: readonly [permission: string, event: string];
  readonly effect: string;
}

/** Only some repositories need these, so their absence is a note and does not fail `doctor`. */
const optionalAccess: readonly OptionalAccess[] = [
  {
    permission: 'merge_queues',
    event: 'merge_group',
    labels: ['Merge queues', 'Merge group'],
    effect: 'a merge queue that requires a Lockkeeper check will time out',
  },
  {
    permission: 'statuses',
    event: 'status',
    labels: ['Commit statuses', 'Status'],
    effect: 'a release with `wait_for` will fail or start late',
  },
];
const requiredPermissions = Object.entries(appPermissions).filter(
  ([name]) => !optionalAccess.some(({ permission }) => permission === name),
);
const requiredEvents = appEvents.filter((name) => !optionalAccess.some(({ event }) => event === name));

function optionalFindings(
  { permission, event, labels, effect }: OptionalAccess,
  app: AppDescription,
  installations: readonly Installation[],
): Finding[] {
  const check = `GitHub App ${labels[0].toLowerCase()}`;
  const ready = ({ permissions, events }: AppDescription | Installation): boolean =>
    covers(permissions[permission], 'read') && events.includes(event);
  const subscribe = `In ${settings}, Permissions & events, set ${labels[0]} to read-only, then subscribe to ${labels[1]}.`;
  if (!ready(app)) return [warning(check, `the App does not receive ${event}: ${effect}`, subscribe)];
  const behind = installations.filter((installation) => !ready(installation)).map(accountName);
  if (behind.length === 0) return [];
  const remedy = 'Ask the owner to accept the new permissions.';
  return [warning(check, `not accepted by ${behind.join(', ')}: ${effect}`, remedy)];
}

const missingPermissions = (granted: Readonly<Record<string, string>>, none: readonly string[] = []): string[] =>
  requiredPermissions.flatMap(([name, access]) =>
    none.includes(name) || covers(granted[name], access) ? [] : [`${name}: ${access}`],
  );

const missingEvents = (events: readonly string[]): string[] =>
  requiredEvents.filter((event) => !events.includes(event));

function permissionFinding({ permissions }: AppDescription): Finding {
  const check = 'GitHub App permissions';
  const missing = missingPermissions(permissions);
  if (missing.length === 0)
    return passed(check, requiredPermissions.map(([name, access]) => `${name}: ${access}`).join(', '));
  const remedy = `Add them in ${settings}, Permissions & events; each owner then has to accept them.`;
  return failure(check, `missing: ${missing.join(', ')}`, remedy);
}

function eventFinding({ events }: AppDescription): Finding {
  const missing = missingEvents(events);
  if (missing.length === 0) return passed('GitHub App events', requiredEvents.join(', '));
  const remedy = `Subscribe to them in ${settings}, Permissions & events.`;
  return failure('GitHub App events', `missing: ${missing.join(', ')}`, remedy);
}

function hookFinding(
  { url, content_type: type, insecure_ssl: insecure, secret }: HookDescription,
  webhookUrl: string,
): Finding {
  const check = 'GitHub App webhook';
  if (url !== webhookUrl) {
    const remedy = `Set the webhook’s URL to ${webhookUrl} in ${settings}.`;
    return failure(check, url ? `GitHub sends to ${url}` : 'no URL is set', remedy);
  }
  if (type !== 'json')
    return failure(check, `its content type is ${type ?? 'not set'}`, `Set it to application/json in ${settings}.`);
  if (!secret) return failure(check, 'no secret is set', `Copy Lockkeeper’s webhook secret into ${settings}.`);
  if (insecure !== '0') return failure(check, 'SSL verification is off', `Turn it on in ${settings}.`);
  return passed(check, 'GitHub sends signed JSON to this installation');
}

/** New App permissions take effect only after each account's owner accepts them. */
function installationFindings(installations: readonly Installation[], known: AppDescription, list: string): Finding[] {
  const found = installationFinding(installations, known);
  return found.ok ? [found, allowListFinding(installations.map(accountName), list)] : [found];
}

const accountName = (installation: Installation): string => installation.account?.login ?? 'an unnamed account';

/** Compares the allow-list with the App's installations by owner, because GitHub's list does not include their repositories. */
function allowListFinding(installed: readonly string[], list: string): Finding {
  const check = 'GitHub App and Repositories';
  const entries = entriesOf(list);
  const owners = [
    ...new Set(entries.filter((entry) => entry.includes('/')).map((entry) => entry.split('/')[0]?.toLowerCase() ?? '')),
  ];
  const logins = installed.map((login) => login.toLowerCase());
  const absent = owners.filter((owner) => !logins.includes(owner));
  if (absent.length > 0) {
    const remedy = 'Install the App there, or correct the Repositories parameter.';
    return failure(check, `the allow-list includes ${absent.join(', ')}, where the App is not installed`, remedy);
  }
  const open = entries.some((entry) => entry === '*' || /^\d+$/.test(entry));
  const unserved = open ? [] : installed.filter((login) => !owners.includes(login.toLowerCase()));
  if (unserved.length === 0) return passed(check, 'every owner on the allow-list has installed the App');
  const says = `installed by ${unserved.join(', ')}, whose webhooks get a 403 because they are not on the allow-list`;
  return warning(check, says, 'To allow them, add them to the Repositories parameter.');
}

/** Checks the last day's webhook deliveries. Only a failure of the latest one fails the check. */
function deliveryFinding(deliveries: readonly Delivery[]): Finding {
  const check = 'GitHub App deliveries';
  const [newest] = deliveries;
  if (newest === undefined) return passed(check, 'no deliveries in the last 24 hours');
  const failed = deliveries.filter(({ status }) => !isAccepted(status));
  const period =
    deliveries.length < maxDeliveriesRead ? 'in the last 24 hours' : `since ${formatUtc(deliveries.at(-1)?.at ?? 0)}`;
  const counted = `${failed.length} of ${deliveries.length} failed ${period}`;
  if (!isAccepted(newest.status))
    return failure(check, `${counted}; the latest got ${newest.status || 'no response'}`, remedyOf(newest.status));
  if (failed.length === 0) return passed(check, `${deliveries.length} ${period}, all accepted`);
  const refused = failed.find(({ status }) => status === 400 || status === 403);
  if (refused) {
    const says = `${counted}; some got ${refused.status}, which is never redelivered`;
    return warning(check, says, remedyOf(refused.status));
  }
  return warning(check, `${counted}; the latest succeeded`, recovery);
}

const recovery =
  'Lockkeeper starts missing runs within two sweeps and requests redelivery automatically. Repeat a comment or button press that got no answer.';

const isAccepted = (status: number): boolean => status >= 200 && status < 300;

function remedyOf(status: number): string {
  if (status === 401) return `The webhook secrets differ. Copy Lockkeeper’s webhook secret into ${settings} again.`;
  if (status === 413) return 'No action needed for a push over 6 MB: Lockkeeper finds its commit within two sweeps.';
  if (status === 403) return 'Add the repository to the Repositories parameter.';
  return `Check the webhook function’s log, and Recent Deliveries in ${settings}.`;
}

function installationFinding(installations: readonly Installation[], known: AppDescription): Finding {
  const check = 'GitHub App installations';
  if (installations.length === 0) {
    const install = `Install ${known.slug} on the repositories that will use Lockkeeper.`;
    return failure(check, 'the App is not installed on any account', install);
  }
  const suspended = installations.filter((installation) => installation.suspended_at);
  if (suspended.length > 0) {
    const lift = 'Ask its owner to lift the suspension.';
    return failure(check, `suspended by ${suspended.map(accountName).join(', ')}`, lift);
  }
  const behind = installations.filter(
    (installation) =>
      missingPermissions(installation.permissions, installation.account?.type === 'User' ? organizationPermissions : [])
        .length > 0 || missingEvents(installation.events).length > 0,
  );
  if (behind.length > 0) {
    const accept = 'Ask its owner to accept the new permissions.';
    return failure(check, `${behind.map(accountName).join(', ')} has not accepted every permission`, accept);
  }
  return passed(check, installations.map(accountName).join(', '));
}
