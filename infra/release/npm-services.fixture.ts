/** What publishing to npm talks to, on loopback: the registry, GitHub's API and OIDC issuer, and Sigstore's Fulcio and Rekor. */
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { issueCertificates } from '../../test/support/network/certificates.ts';
import { listen } from '../../test/support/network/listen.ts';
import { scratchFolder, writeFiles } from '../../test/support/tools/git/repository.ts';

export const secrets = {
  github: 'canary-github-token',
  oidcRequest: 'canary-oidc-request',
  exchanged: 'canary-exchanged-token',
  stageOnly: 'canary-stage-only-token',
} as const;

interface Upload {
  readonly version: string;
  readonly tag: string;
  readonly manifest: object;
  readonly tarball: Buffer;
  /** The signed in-toto statement. */
  readonly statement: unknown;
  isStaged: boolean;
}

export interface NpmServices {
  readonly url: string;
  /** The environment of a job that uses these services. */
  readonly variables: NodeJS.ProcessEnv;
  readonly uploads: Upload[];
  /** Versions from before the test, by dist-tag. */
  earlier: Record<string, string>;
  /** The tarball of the GitHub release. */
  released: Buffer;
  isPrivate: boolean;
  hasTrustedPublisher: boolean;
  /** `lost`: an upload is stored, and gets no answer. `outage`: so it is, and then reads fail too. */
  fault: 'lost' | 'outage' | 'unreadable' | undefined;
  /** How many entries the public transparency log has. */
  logged: number;
}

type Answer = [status: number, body: object] | 'no answer';

const base64 = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64');
const idToken = `${base64({ alg: 'none' })}.${base64({ iss: 'https://issuer.test', sub: 'repo:acme/lockkeeper' })}.canary`;
const certificates = issueCertificates('localhost');

export async function startNpmServices(): Promise<NpmServices> {
  const serve: RequestListener = async (request, response) => {
    const answer = route(services, request, await text(request));
    if (answer === 'no answer') return void response.destroy();
    const [status, body] = answer;
    if (Buffer.isBuffer(body)) response.end(body);
    else response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  const url = `http://127.0.0.1:${await listen(createServer(serve))}`;
  const folder = scratchFolder();
  writeFiles(folder, { 'authority.pem': certificates.root });
  const services: NpmServices = {
    url,
    variables: {
      GH_HOST: `localhost:${await listen(createTlsServer(certificates, serve))}`,
      GH_ENTERPRISE_TOKEN: secrets.github,
      SSL_CERT_FILE: join(folder, 'authority.pem'),
      ACTIONS_ID_TOKEN_REQUEST_URL: `${url}/oidc?job=1`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: secrets.oidcRequest,
      SIGSTORE_URL: url,
      NODE_OPTIONS: `--import=${pathToFileURL(join(import.meta.dirname, 'sigstore-on-loopback.fixture.mjs'))}`,
    },
    ...{ uploads: [], earlier: {}, released: Buffer.alloc(0), logged: 0 },
    ...{ isPrivate: false, hasTrustedPublisher: true, fault: undefined },
  };
  return services;
}

function route(services: NpmServices, { method, url = '', headers }: IncomingMessage, body: string): Answer {
  const token = headers.authorization?.replace('Bearer ', '');
  const api = '/api/v3/repos/acme/lockkeeper';
  switch (`${method} ${url.replace(/\?.*/, '').replace(/\/tags\/.+/, '/tags')}`) {
    case `GET ${api}`:
      return [200, { private: services.isPrivate }];
    case `GET ${api}/releases/tags`:
      return [200, { id: 1, assets: [{ name: 'lockkeeper.tgz', url: `https://${headers.host}${api}/asset` }] }];
    case `GET ${api}/asset`:
      return [200, services.released];
    // gh also looks for a draft.
    case 'POST /api/graphql':
      return [200, { data: { repository: { release: null } } }];
    case 'GET /oidc':
      return token === secrets.oidcRequest ? [200, { value: idToken }] : [401, {}];
    case 'POST /api/v2/signingCert':
      return [201, { signedCertificateEmbeddedSct: { chain: { certificates: [certificates.intermediate] } } }];
    case 'POST /api/v1/log/entries':
      return [201, { entry: { body: btoa(body), logID: '00', logIndex: ++services.logged, integratedTime: 1 } }];
    case 'POST /-/npm/v1/oidc/token/exchange/package/lockkeeper':
      return services.hasTrustedPublisher && token === idToken ? [201, { token: secrets.exchanged }] : [404, {}];
    case 'GET /lockkeeper':
      return packument(services);
    case 'PUT /lockkeeper':
      return token === secrets.exchanged ? store(services, body, false) : [403, { error: 'E_STAGE_REQUIRED' }];
    case 'POST /-/stage/package/lockkeeper':
      return token === secrets.exchanged || token === secrets.stageOnly ? store(services, body, true) : [401, {}];
    default:
      return [404, {}];
  }
}

function packument({ uploads, earlier, fault }: NpmServices): Answer {
  if (fault === 'unreadable' || (fault === 'outage' && uploads.length > 0)) return [503, {}];
  const served = uploads.filter(({ isStaged }) => !isStaged);
  const versions = [
    ...Object.values(earlier).map((version) => [
      version,
      { name: 'lockkeeper', version, dist: { integrity: 'other' } },
    ]),
    ...served.map(({ version, manifest }) => [version, manifest]),
  ];
  if (versions.length === 0) return [404, { error: 'Not found' }];
  // The first version of a package is `latest`, whatever its tag.
  const tags = { latest: versions[0]?.[0], ...earlier, ...Object.fromEntries(served.map((u) => [u.tag, u.version])) };
  return [200, { name: 'lockkeeper', 'dist-tags': tags, versions: Object.fromEntries(versions) }];
}

function store({ uploads, fault }: NpmServices, body: string, isStaged: boolean): Answer {
  const { versions, 'dist-tags': tags, _attachments: files } = JSON.parse(body);
  const [tag, version] = Object.entries<string>(tags)[0] as [string, string];
  const manifest = versions[version];
  if (uploads.some((one) => one.version === version)) return [409, { error: 'This version is taken' }];
  if (manifest.repository?.url !== 'git+https://github.test/acme/lockkeeper.git')
    return [422, { error: 'repository.url does not match the provenance' }];
  const { dsseEnvelope } = JSON.parse(files[`lockkeeper-${version}.sigstore`].data);
  const tarball = Buffer.from(files[`lockkeeper-${version}.tgz`].data, 'base64');
  uploads.push({ version, tag, manifest, tarball, statement: JSON.parse(atob(dsseEnvelope.payload)), isStaged });
  return fault ? 'no answer' : [201, { stageId: 'stage-1' }];
}
